package dev.concordat.coordinator.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Tests that operator actions reach the history even if the node dies before the next history write. */
class ActionFileTest {

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    /** Simulates a restart: the backlog contains only the contents of the directory. */
    private HistoryQueue start() {
        return new HistoryQueue(new ActionFile(directory.resolve("node.actions"), new JsonMapper()));
    }

    private static List<String> known(HistoryQueue historyQueue) {
        historyQueue.onLeaderReady(1);
        return historyQueue.actions().stream().map(OperatorAction::action).toList();
    }

    @Test
    void savesActionsBeforeASnapshotTruncatesTheLog() {
        ManualClockLog log = new ManualClockLog(start());
        log.apply(new Command.RecordAction("ann", "backup", "n1", null));

        log.takeSnapshot();

        assertThat(known(start())).containsExactly("backup");
    }

    @Test
    void deduplicatesActionsReplayedFromTheLog() {
        ManualClockLog log = new ManualClockLog(start());
        log.apply(new Command.RecordAction("ann", "backup", "n1", null));
        log.takeSnapshot();

        HistoryQueue restarted = start();
        new ManualClockLog(restarted).apply(new Command.RecordAction("ann", "backup", "n1", null));

        assertThat(known(restarted)).containsExactly("backup");
    }

    @Test
    void removesActionsOnceTheyAreInTheHistory() {
        HistoryQueue historyQueue = start();
        new ManualClockLog(historyQueue).apply(new Command.RecordAction("ann", "backup", "n1", null));
        historyQueue.saveActions();
        historyQueue.onLeaderReady(1);
        historyQueue.markRecorded(historyQueue.actions());
        historyQueue.saveActions();

        assertThat(known(start())).isEmpty();
    }

    @Test
    void unreadableFileDoesNotPreventStartup() throws Exception {
        Files.writeString(directory.resolve("node.actions"), "[{");

        assertThat(known(start())).isEmpty();
    }
}
