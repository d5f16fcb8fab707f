package dev.concordat.verification.stack.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs system commands. */
public final class Shell {

    private static final int LIMIT_SECONDS = 30;

    private Shell() {}

    /**
     * Runs a command to completion and returns its output.
     *
     * @throws IllegalStateException if it fails or times out; the message contains its output
     */
    public static String run(String... command) {
        return runWithInput("", List.of(command));
    }

    /** Like {@link #run}, with the given standard input. */
    public static String runWithInput(String input, List<String> command) {
        Process process = start(command);
        try {
            process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().close();
            Thread.ofVirtual().start(() -> killAfterTimeout(process));
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException("%s ended with %d: %s"
                        .formatted(String.join(" ", command), process.exitValue(), output.strip()));
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(String.join(" ", command), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + String.join(" ", command), e);
        }
    }

    /** Whether a command succeeds. */
    public static boolean tryRun(String... command) {
        try {
            run(command);
            return true;
        } catch (IllegalStateException failed) {
            return false;
        }
    }

    private static Process start(List<String> command) {
        try {
            return new ProcessBuilder(command).redirectErrorStream(true).start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + command.getFirst(), e);
        }
    }

    private static void killAfterTimeout(Process process) {
        try {
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
