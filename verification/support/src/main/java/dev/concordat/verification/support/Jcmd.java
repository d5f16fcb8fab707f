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
    public static String run(ProcessHandle jvm, List<String> commandLine) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(JCMD.toString(), Long.toString(jvm.pid()));
        builder.command().addAll(commandLine);
        // Not a pipe: a JVM that inspects itself cannot drain one while it is paused for the command.
        Path outputFile = Files.createTempFile("concordat-jcmd-", ".txt");
        try {
            int code = builder.redirectErrorStream(true)
                    .redirectOutput(outputFile.toFile())
                    .start()
                    .waitFor();
            String output = Files.readString(outputFile);
            if (code != 0) {
                throw new IllegalStateException(builder.command() + " failed: " + output);
            }
            return output;
        } finally {
            Files.delete(outputFile);
        }
    }
}
