package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.UnreadableLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fits the log's segments to the newest snapshot at startup, before Ratis reads them. */
final class LogSegments {

    private static final Logger LOGGER = LoggerFactory.getLogger(LogSegments.class);

    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?.*");

    private final RaftStorage storage;

    LogSegments(RaftStorage storage) {
        this.storage = storage;
    }

    /**
     * Deletes the segments that the snapshot covers completely, which an interrupted installation or purge leaves behind.
     * Ratis cannot append to an open segment that ends before the snapshot, and does not start with a gap between
     * segments. Each deletion is valid on its own, so a crash only repeats the rest.
     *
     * @param snapshot the last entry of a snapshot that is verified and synced
     */
    void deleteCoveredBy(TermIndex snapshot) throws IOException {
        for (LogSegmentPath segment : LogSegmentPath.getLogSegmentPaths(storage)) {
            if (isCovered(segment, snapshot)) {
                LOGGER.atInfo()
                        .addKeyValue("segment", segment.getPath())
                        .addKeyValue("snapshot", snapshot)
                        .log("Deleting a log segment that the snapshot covers");
                Files.delete(segment.getPath());
            }
        }
    }

    private boolean isCovered(LogSegmentPath segment, TermIndex snapshot) throws IOException {
        if (firstIndex(segment) > snapshot.getIndex()) {
            return false;
        }
        @Nullable String lastIndex = parse(segment.getPath()).group(2);
        if (lastIndex != null) {
            return Long.parseLong(lastIndex) <= snapshot.getIndex();
        }
        // An open segment that ends with the snapshot's own entry can be continued, and serves lagging followers.
        @Nullable TermIndex last = lastEntry(segment);
        return last == null || (last.getIndex() <= snapshot.getIndex() && !last.equals(snapshot));
    }

    private @Nullable TermIndex lastEntry(LogSegmentPath segment) throws IOException {
        AtomicReference<@Nullable TermIndex> last = new AtomicReference<>();
        LogSegment.readSegmentFile(
                segment.getPath().toFile(),
                segment.getStartEnd(),
                RaftSettings.MAX_BATCH,
                storage.getLogCorruptionPolicy(),
                null,
                entry -> last.set(TermIndex.valueOf(entry)));
        return last.get();
    }

    /**
     * Rejects a log that has a gap between the snapshot and its first entry. Ratis starts with such a gap and may even
     * become the leader, but never applies an entry again.
     *
     * @param snapshotIndex the last entry in the snapshot, or -1 if there is no snapshot
     */
    void requireNoGap(long snapshotIndex) throws IOException {
        OptionalLong first = LogSegmentPath.getLogSegmentPaths(storage).stream()
                .mapToLong(LogSegments::firstIndex)
                .min();
        if (first.isPresent() && first.getAsLong() > snapshotIndex + 1) {
            throw new UnreadableLogException("entries " + (snapshotIndex + 1) + " to " + (first.getAsLong() - 1)
                    + " are missing: the log begins at " + first.getAsLong()
                    + (snapshotIndex < 0
                            ? ", and there is no snapshot"
                            : ", and the newest snapshot ends at " + snapshotIndex));
        }
    }

    private static long firstIndex(LogSegmentPath segment) {
        return Long.parseLong(Objects.requireNonNull(parse(segment.getPath()).group(1)));
    }

    private static Matcher parse(Path segment) {
        Matcher name = NAME.matcher(String.valueOf(segment.getFileName()));
        if (!name.matches()) {
            throw new IllegalStateException(segment + " is not named like a log segment");
        }
        return name;
    }
}
