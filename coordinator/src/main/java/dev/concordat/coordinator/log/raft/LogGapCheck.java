package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.UnreadableLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Detects entries that are in neither the newest snapshot nor the log. Ratis starts with such a gap and may even become
 * the leader, but never applies an entry again.
 */
final class LogGapCheck {

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");

    private LogGapCheck() {}

    /**
     * Rejects a log that has a gap between the snapshot and its first entry.
     *
     * @param snapshotIndex the last entry in the snapshot, or -1 if there is no snapshot
     */
    static void requireNoGap(Path directory, long snapshotIndex) throws IOException {
        OptionalLong first = firstEntry(directory);
        if (first.isPresent() && first.getAsLong() > snapshotIndex + 1) {
            throw new UnreadableLogException("entries " + (snapshotIndex + 1) + " to " + (first.getAsLong() - 1)
                    + " are missing: the log begins at " + first.getAsLong()
                    + (snapshotIndex < 0
                            ? ", and there is no snapshot"
                            : ", and the newest snapshot ends at " + snapshotIndex));
        }
    }

    private static OptionalLong firstEntry(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> SEGMENT.matcher(String.valueOf(file.getFileName())))
                    .filter(Matcher::matches)
                    .mapToLong(segment -> Long.parseLong(segment.group(1)))
                    .min();
        }
    }
}
