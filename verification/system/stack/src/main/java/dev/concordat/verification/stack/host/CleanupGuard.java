package dev.concordat.verification.stack.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Reverts changes to the machine when it is closed or this JVM exits, for any reason. A shell collects cleanup commands
 * from a pipe and runs them in reverse order when the pipe closes. Each command is retried for a few seconds, because
 * the processes that block it are being killed concurrently. Thread-safe.
 */
public final class CleanupGuard implements AutoCloseable {

    private static final String SCRIPT = """
            trap '' INT TERM HUP
            list=''
            while IFS= read -r line; do
              list="$line
            $list"
            done
            printf '%s' "$list" | while IFS= read -r line; do
              tries=0
              until sh -c "$line" >/dev/null 2>&1 || [ $tries -ge 25 ]; do tries=$((tries + 1)); sleep 0.2; done
            done
            """;

    private final Process shell;

    public CleanupGuard() {
        try {
            shell = new ProcessBuilder("setsid", "sh", "-c", SCRIPT)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start sh, which cleans up", e);
        }
    }

    /** Registers a shell command for cleanup. It must succeed if there is nothing left to clean up. */
    public synchronized void onExit(String command) {
        try {
            shell.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
            shell.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException("the shell that cleans up is gone", e);
        }
    }

    /** Runs the cleanup commands and waits up to a minute for them. */
    @Override
    public synchronized void close() {
        try {
            shell.getOutputStream().close();
            shell.waitFor(1, TimeUnit.MINUTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
