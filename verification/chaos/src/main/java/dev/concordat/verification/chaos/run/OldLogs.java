package dev.concordat.verification.chaos.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Cleans up the log files of earlier chaos runs. */
final class OldLogs {

    private OldLogs() {}

    /** Deletes the logs of an earlier run with the same directory, because processes append to their logs. */
    static void discard(Path logs) throws IOException {
        if (!Files.isDirectory(logs)) {
            return;
        }
        List<Path> old;
        try (Stream<Path> files = Files.list(logs)) {
            old = files.toList();
        }
        for (Path file : old) {
            Files.delete(file);
        }
    }
}
