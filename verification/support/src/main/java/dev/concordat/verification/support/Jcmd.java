package dev.concordat.verification.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs {@code jcmd} diagnostic commands against JVMs of the same user. */
public final class Jcmd {

    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

    private Jcmd() {}

    /**
     * Runs the command and returns its output.
     *
     * @throws IllegalStateException if the command fails
     */
    public static String ask(ProcessHandle jvm, List<String> words) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(JCMD.toString(), Long.toString(jvm.pid()));
        builder.command().addAll(words);
        // Not a pipe: a JVM that inspects itself cannot drain one while it is paused for the command.
        Path answer = Files.createTempFile("concordat-jcmd-", ".txt");
        try {
            int code = builder.redirectErrorStream(true)
                    .redirectOutput(answer.toFile())
                    .start()
                    .waitFor();
            String said = Files.readString(answer);
            if (code != 0) {
                throw new IllegalStateException(builder.command() + " failed: " + said);
            }
            return said;
        } finally {
            Files.delete(answer);
        }
    }
}
