package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.InitialStates;
import dev.concordat.coordinator.log.LogIndeterminateException;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.LogRefusedException.Reason;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the results that a group's callers receive when its entry fails. {@link GroupCommitTest} covers how groups
 * form.
 */
class GroupCommitFailuresTest {

    private static final Command COMMAND = new Command.AdvanceTime();

    @Test
    void singleOversizedCommandFailsWithoutSplitting() {
        EndingLog log = new EndingLog(refused(Reason.TOO_LARGE));

        assertThatThrownBy(() -> new GroupCommit(log, Runnable::run, () -> false)
                        .submit(COMMAND)
                        .join())
                .hasCauseInstanceOf(UnavailableException.class);
        assertThat(log.appends).hasValue(1);
    }

    @Test
    void finishingCommandRejectedOnItsOwnFailsWithoutARetry() {
        EndingLog log = new EndingLog(refused(Reason.NO_SPACE));

        assertThatThrownBy(() -> new GroupCommit(log, Runnable::run, () -> false)
                        .submit(COMMAND)
                        .join())
                .hasCauseInstanceOf(InsufficientSpaceException.class);
        assertThat(log.appends).hasValue(1);
    }

    /** Waiting callers have no timeout of their own. */
    @Test
    void unresponsiveLogYieldsAnIndeterminateOutcome() {
        EndingLog log = new EndingLog(new CompletableFuture<>());
        GroupCommit withShortTimeout =
                new GroupCommit(log, Runnable::run, () -> false, (task, delay) -> task.run(), Duration.ofMillis(20));

        assertThatThrownBy(() -> withShortTimeout.submit(COMMAND).join())
                .hasCauseInstanceOf(IndeterminateException.class)
                .hasMessageContaining("did not respond");
        assertThat(log.appends).hasValue(1);
    }

    @Test
    void missingReplyFailsTheCallerInsteadOfBlockingIt() {
        EndingLog log = new EndingLog(CompletableFuture.completedFuture(List.of()));

        assertThatThrownBy(() -> new GroupCommit(log, Runnable::run, () -> false)
                        .submit(COMMAND)
                        .join())
                .hasCauseInstanceOf(IndeterminateException.class);
    }

    @ParameterizedTest
    @EnumSource(Reason.class)
    void wrappedRejectionKeepsItsMeaning(Reason reason) {
        Class<? extends RuntimeException> expected = switch (reason) {
            case OVERLOADED -> OverloadedException.class;
            case NO_SPACE, ALL_DISKS_LOW -> InsufficientSpaceException.class;
            case NO_LEADER, NOT_READY, TOO_LARGE, UNAVAILABLE -> UnavailableException.class;
        };

        assertThat(GroupCommit.translate(new LogRefusedException(reason, "why")))
                .isInstanceOf(expected);
        assertThat(GroupCommit.translate(new CompletionException(new LogRefusedException(reason, "why"))))
                .isInstanceOf(expected)
                .hasMessage("why");
    }

    @Test
    void anyOtherFailureIsIndeterminate() {
        LogIndeterminateException open = new LogIndeterminateException("lost", null);
        IllegalStateException unknown = new IllegalStateException("broken");

        assertThat(GroupCommit.translate(open))
                .isInstanceOf(IndeterminateException.class)
                .hasMessage("lost");
        assertThat(GroupCommit.translate(new CompletionException(unknown)))
                .isInstanceOf(IndeterminateException.class)
                .hasCause(unknown);
        assertThat(GroupCommit.translate(new CompletionException("without a cause", null)))
                .isInstanceOf(IndeterminateException.class);
    }

    private static CompletableFuture<List<Reply>> refused(Reason reason) {
        return CompletableFuture.failedFuture(new LogRefusedException(reason, "why"));
    }

    /** A log that completes every append immediately with the same result. */
    private static final class EndingLog implements ReplicatedLog {

        private final CompletableFuture<List<Reply>> end;
        private final AtomicInteger appends = new AtomicInteger();

        EndingLog(CompletableFuture<List<Reply>> end) {
            this.end = end;
        }

        @Override
        public CompletableFuture<List<Reply>> append(List<Command> commands) {
            appends.incrementAndGet();
            return end;
        }

        @Override
        public CompletableFuture<CoordinatorState> read() {
            return CompletableFuture.completedFuture(applied());
        }

        @Override
        public CoordinatorState applied() {
            return InitialStates.atFloor();
        }

        @Override
        public LogStatus status() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long takeSnapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
