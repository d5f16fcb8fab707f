package dev.concordat.participant.internal.jdbc.lockwait;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A transaction whose wait the coordinators know can be a deadlock's victim, so it must not commit in one phase. */
class ReportedWaitTest {

    private static StatementWait branch(int backend) {
        TransactionId id = TransactionId.of(backend, new byte[TransactionId.RANDOM_BYTES]);
        return new StatementWait(new BranchKey(id, new BranchId("1"), null), backend, Duration.ZERO);
    }

    @Test
    void endOfTheLastWaitIsReportedOnce() {
        WaitReporter.Channel channel = mock();
        WaitReports reports = new WaitReports(channel, "server", (deadlock, slow) -> {});
        StatementWait waiter = branch(1);
        reports.send(
                List.of(new LockWaitWatchdog.SlowStatement(waiter, waiter.stamp())),
                new LockViews.Observation(
                        List.of(new LockViews.Wait(1, Duration.ZERO, null, null)), Map.of(1L, List.of(2L))),
                List.of(waiter));

        reports.send(List.of(), LockViews.Observation.NONE, List.of());
        reports.send(List.of(), LockViews.Observation.NONE, List.of());

        verify(channel).send(eq(List.of()), eq(List.of()), any());
    }

    @Test
    void marksOnlyTheBranchThatWaitsForALock() {
        List<StatementWait> open = List.of(branch(1), branch(2));
        WaitReports reports = new WaitReports(mock(), "server", (deadlock, slow) -> {});

        reports.send(
                open.stream()
                        .map(branch -> new LockWaitWatchdog.SlowStatement(branch, branch.stamp()))
                        .toList(),
                new LockViews.Observation(List.of(new LockViews.Wait(1, Duration.ZERO, null, null)), Map.of()),
                open);

        assertThat(open).map(StatementWait::wasReported).containsExactly(true, false);
    }
}
