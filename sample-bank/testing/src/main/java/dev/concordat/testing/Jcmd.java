package dev.concordat.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Diagnostic commands for JVMs of the same user. */
public final class Jcmd {

    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

    private Jcmd() {}

    /**
     * What the JVM answers.
     *
     * @throws IllegalStateException if it does not
     */
    public static String ask(ProcessHandle jvm, List<String> words) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(JCMD.toString(), Long.toString(jvm.pid()));
        builder.command().addAll(words);
        Process asked = builder.redirectErrorStream(true).start();
        String said = new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (asked.waitFor() != 0) {
            throw new IllegalStateException(builder.command() + " failed: " + said);
        }
        return said;
    }
}
