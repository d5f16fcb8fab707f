package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Counts entries, flushes and messages, because every entry is written, flushed and sent to every node regardless of
 * its content.
 */
@Isolated("a recording of the flight recorder has what all do in this JVM")
@Tag("slow")
class EntryCountTest {

    @Test
    void logContainsOnlyTheAppendedEntries(@TempDir Path directory) {
        try (InProcessCluster one = new InProcessCluster(directory, 1)) {
            one.startAll();
            one.leader();
            RatisLog log = one.log("n1");
            begin(log, 0);
            long before = log.status().indices().last();

            for (int i = 1; i <= 20; i++) {
                begin(log, i);
            }

            assertThat(log.status().indices().last() - before).isEqualTo(20);
        }
    }

    /** The flush is the part of an append that the caller waits for. */
    @Test
    void anEntryIsForcedToTheDiskOnce(@TempDir Path directory) throws IOException {
        assertThat(whileTwentyAreAppended(directory, 1, "jdk.FileForce"))
                .filteredOn(event -> event.getString("path").startsWith(directory.toString()))
                // An election on a busy machine would add an entry.
                .hasSizeBetween(20, 25);
    }

    @Test
    void anEntryIsOneMessageToEachFollower(@TempDir Path directory) throws IOException {
        assertThat(whileTwentyAreAppended(directory, 3, "dev.concordat.Message"))
                .filteredOn(event -> event.getInt("entries") > 0)
                // A lagging follower receives several entries per message, and an election would add an entry.
                .hasSizeBetween(20, 45);
    }

    /** Returns the flight recorder events of the given type from twenty sequential appends. */
    private static List<RecordedEvent> whileTwentyAreAppended(Path directory, int nodes, String kind)
            throws IOException {
        Path recorded = directory.resolve("recorded.jfr");
        try (InProcessCluster cluster = new InProcessCluster(directory, nodes);
                Recording recording = new Recording()) {
            cluster.startAll();
            RatisLog log = cluster.log(cluster.leader());
            begin(log, 0);
            recording.enable(kind).withThreshold(Duration.ZERO);
            recording.start();

            for (int i = 1; i <= 20; i++) {
                begin(log, i);
            }

            recording.stop();
            recording.dump(recorded);
        }
        return RecordingFile.readAllEvents(recorded).stream()
                .filter(event -> event.getEventType().getName().equals(kind))
                .toList();
    }

    private static void begin(RatisLog log, int number) {
        log.append(List.of(new Command.Begin(Samples.id(number), null, Duration.ofMinutes(30), null)))
                .orTimeout(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
