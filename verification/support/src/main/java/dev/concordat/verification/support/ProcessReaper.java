package dev.concordat.verification.support;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Kills child processes and deletes a directory when this JVM exits, for any reason. A small shell script holds the
 * other end of a pipe and cleans up when the pipe closes, so even {@code kill -9} of this JVM leaves nothing behind.
 * Thread-safe.
 */
public final class ProcessReaper implements AutoCloseable {

    /**
     * Reads lines of the form {@code +pid} and {@code -pid}. Signals are ignored because the terminal's Ctrl-C also
     * reaches the shell. Children are killed first, because a JVM forks another JVM to write its AOT cache.
     */
    private static final String SCRIPT = """
            trap '' INT TERM HUP
            pids=' '
            while read -r line; do
              pid=${line#?}
              case $line in
                +*) pids="$pids$pid " ;;
                -*) pids=$(echo "$pids" | sed "s/ $pid / /") ;;
              esac
            done
            for pid in $pids; do pkill -9 -P "$pid"; kill -9 "$pid"; done
            tries=0
            while [ -e "$1" ] && [ $tries -lt 50 ]; do rm -rf "$1"; tries=$((tries + 1)); sleep 0.1; done
            """;

    private final Process shell;
    private final OutputStream pipe;

    private ProcessReaper(Process shell) {
        this.shell = shell;
        this.pipe = shell.getOutputStream();
    }

    /** Starts a shell that deletes nothing. */
    public static ProcessReaper start() {
        return startShell("");
    }

    /**
     * Starts the shell.
     *
     * @param directory the directory to delete after the processes are killed
     */
    public static ProcessReaper start(Path directory) {
        return startShell(directory.toString());
    }

    private static ProcessReaper startShell(String directory) {
        try {
            return new ProcessReaper(new ProcessBuilder("sh", "-c", SCRIPT, "leash", directory)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start sh, which ends child processes with this JVM", e);
        }
    }

    /** Registers a process for cleanup until it exits. */
    public void register(Process process) {
        send('+', process.pid());
        var unused = process.onExit().thenRun(() -> send('-', process.pid()));
    }

    /** Kills the registered processes, deletes the directory and waits up to 10 seconds for both. */
    @Override
    public void close() {
        try {
            synchronized (pipe) {
                pipe.close();
            }
            shell.waitFor(10, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void send(char operation, long pid) {
        if (!shell.isAlive()) {
            return;
        }
        synchronized (pipe) {
            try {
                pipe.write((operation + Long.toString(pid) + "\n").getBytes(StandardCharsets.US_ASCII));
                pipe.flush();
            } catch (IOException e) {
                // The leash was closed concurrently, so its processes are already killed.
            }
        }
    }
}
