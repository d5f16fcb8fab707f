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
    private Backlog start() {
        return new Backlog(new ActionFile(directory.resolve("node.actions"), new JsonMapper()));
    }

    private static List<String> known(Backlog backlog) {
        backlog.leading(1);
        return backlog.actions().stream().map(Action::action).toList();
    }

    @Test
    void savesActionsBeforeASnapshotTruncatesTheLog() {
        Ledger log = new Ledger(start());
        log.apply(new Command.RecordAction("ann", "backup", "n1", null));

        log.takeSnapshot();

        assertThat(known(start())).containsExactly("backup");
    }

    @Test
    void deduplicatesActionsReplayedFromTheLog() {
        Ledger log = new Ledger(start());
        log.apply(new Command.RecordAction("ann", "backup", "n1", null));
        log.takeSnapshot();

        Backlog restarted = start();
        new Ledger(restarted).apply(new Command.RecordAction("ann", "backup", "n1", null));

        assertThat(known(restarted)).containsExactly("backup");
    }

    @Test
    void removesActionsOnceTheyAreInTheHistory() {
        Backlog backlog = start();
        new Ledger(backlog).apply(new Command.RecordAction("ann", "backup", "n1", null));
        backlog.keepActions();
        backlog.leading(1);
        backlog.recorded(backlog.actions());
        backlog.keepActions();

        assertThat(known(start())).isEmpty();
    }

    @Test
    void unreadableFileDoesNotPreventStartup() throws Exception {
        Files.writeString(directory.resolve("node.actions"), "[{");

        assertThat(known(start())).isEmpty();
    }
}
