package dev.concordat.sample.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;

/** Cleans up after this JVM has exited, even by {@code kill -9}, which runs no shutdown hook. */
final class Watchdog {

    /** Its input ends when this JVM exits. With {@code set -m} it survives a kill of the whole process group. */
    private static final String SCRIPT = """
            trap '' INT TERM HUP
            set -m
            (
              read -r
              for file in "$1"/*.pid "$1"/*/postmaster.pid; do read -r pid <"$file" && kill -9 "$pid"; done
              for attempt in {1..50}; do rm -rf "$1" && break; sleep 0.1; done
            ) &
            wait
            """;

    private Watchdog() {}

    /** Creates a temporary directory. After this JVM, the processes with a pid file in it are killed, and it is deleted. */
    static Path createDirectory() {
        try {
            Path directory = Files.createTempDirectory("concordat-demo-");
            new ProcessBuilder("bash", "-c", SCRIPT, "watchdog", directory.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.DISCARD)
                    .start();
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
