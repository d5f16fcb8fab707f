package dev.concordat.participant.internal.jdbc.lockwait;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests that every branch has a watcher thread. */
class LockWaitWatchdogTest {

    private final StatementWait branch = new StatementWait(
            new BranchKey(TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]), new BranchId("1")),
            1,
            Duration.ZERO);
    private final AtomicInteger started = new AtomicInteger();
    private boolean late;

    /** Simulates a branch that begins between the watcher's last check and the end of its thread. */
    private final Set<StatementWait> branches = new HashSet<>() {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean isEmpty() {
            boolean empty = super.isEmpty();
            if (late) {
                late = false;
                watch.add(branch);
            }
            return empty;
        }
    };

    private final LockWaitWatchdog watch = new LockWaitWatchdog(mock(), () -> {}, branches, task -> {
        started.incrementAndGet();
        return new Thread(() -> {});
    });

    @Test
    void branchThatBeginsWhileTheWatcherStopsIsStillWatched() {
        watch.add(branch);
        watch.remove(branch);
        late = true;

        boolean ended = watch.stopIfIdle();

        assertThat(!ended || started.get() == 2).isTrue();
        assertThat(branches).hasSize(1);
    }

    @Test
    void watcherStopsWhenThereAreNoBranches() {
        watch.add(branch);
        watch.remove(branch);

        assertThat(watch.stopIfIdle()).isTrue();
        watch.add(branch);
        assertThat(started).hasValue(2);
        assertThat(watch.stopIfIdle()).isFalse();
    }
}
