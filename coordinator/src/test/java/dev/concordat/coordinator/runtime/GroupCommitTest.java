package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.InitialStates;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.NewWork;
import dev.concordat.coordinator.log.Replica;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupCommitTest {

    private final SlowLog log = new SlowLog();
    private final GroupCommit commits = new GroupCommit(log, Runnable::run, () -> false);

    @Test
    void appendsImmediatelyWhenTheLogIsIdle() {
        var unused = commits.submit(new Command.AdvanceTime());

        assertThat(log.groupSizes()).containsExactly(1);
    }

    @Test
    void repeatedLogErrorsReleaseCallersAndTheirCapacity() {
        log.broken = new OutOfMemoryError("a test's");
        List<CompletableFuture<Reply>> failed = submit(3 * GroupCommit.MAX_ENTRIES_IN_FLIGHT);
        assertThat(failed).allSatisfy(response -> assertThat(response).isCompletedExceptionally());

        log.broken = null;
        List<CompletableFuture<Reply>> responses = submit(1);
        log.finishAll();

        assertThat(responses).allSatisfy(response -> assertThat(response).isCompletedWithValue(new Reply.NoResult()));
    }

    @Test
    void commandsSubmittedDuringAnAppendShareAnEntry() {
        List<CompletableFuture<Reply>> responses = submit(GroupCommit.MAX_ENTRIES_IN_FLIGHT + 100);

        log.finishFirst();

        assertThat(log.groupSizes()).endsWith(1, 100);
        log.finishAll();
        assertThat(responses).allSatisfy(response -> assertThat(response).isCompleted());
    }

    /** For example, a request with several commits, or a callback that finished several branches. */
    @Test
    void simultaneousCommandsShareTheFirstEntry() {
        List<Runnable> ready = new ArrayList<>();
        GroupCommit gathering = new GroupCommit(log, ready::add, () -> false);

        var first = gathering.submit(new Command.AdvanceTime());
        var second = gathering.submit(new Command.AdvanceTime());
        assertThat(ready).hasSize(1);
        ready.removeFirst().run();

        assertThat(log.groupSizes()).containsExactly(2);
        var third = gathering.submit(new Command.AdvanceTime());
        ready.removeFirst().run();
        log.finishAll();
        assertThat(List.of(first, second, third)).allMatch(CompletableFuture::isDone);
    }

    @Test
    void soleCallerDoesNotYieldToRunnableThreads() {
        List<Runnable> ready = new ArrayList<>();
        AtomicBoolean alone = new AtomicBoolean();
        GroupCommit gathering = new GroupCommit(log, ready::add, alone::get);

        var one = gathering.submit(new Command.AdvanceTime());
        var other = gathering.submit(new Command.AdvanceTime());
        gathering.flushIfOnlyCaller();
        assertThat(log.groupSizes()).isEmpty();
        alone.set(true);
        gathering.flushIfOnlyCaller();
        assertThat(log.groupSizes())
                .as("all that was submitted before anybody waits")
                .containsExactly(2);

        ready.forEach(Runnable::run);
        log.finishAll();
        assertThat(List.of(one, other)).allMatch(CompletableFuture::isDone);
        assertThat(log.groupSizes()).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void soleCallerNeedsAFlushTaskOnlyIfAnotherArrivesBeforeItWaits(boolean staysAlone) {
        List<Runnable> ready = new ArrayList<>();
        AtomicBoolean alone = new AtomicBoolean(true);
        GroupCommit proposer =
                new GroupCommit(log, ready::add, alone::get, (never, delay) -> {}, Duration.ofMinutes(1));
        var reply = proposer.submitBeforeFlush(new Command.AdvanceTime());

        alone.set(staysAlone);
        proposer.flushIfOnlyCaller();

        assertThat(ready).hasSize(staysAlone ? 0 : 1);
        ready.forEach(Runnable::run);
        log.finishAll();
        assertThat(reply).isCompleted();
    }

    @Test
    void unawaitedCommandJoinsTheNextEntry() {
        List<Runnable> later = new ArrayList<>();
        GroupCommit withLongTimeout = new GroupCommit(
                log, Runnable::run, () -> false, (task, delay) -> later.add(task), Duration.ofMinutes(1));

        var first = withLongTimeout.submitWithLinger(new Command.AdvanceTime());
        var second = withLongTimeout.submitWithLinger(new Command.AdvanceTime());
        assertThat(log.groupSizes()).isEmpty();
        assertThat(later).hasSize(1);

        var hurried = withLongTimeout.submit(new Command.AdvanceTime());
        assertThat(log.groupSizes()).containsExactly(3);
        log.finishAll();
        assertThat(List.of(first, second, hurried)).allMatch(CompletableFuture::isDone);
    }

    @Test
    void timerOfACommandThatHasLeftStartsNoEntry() {
        List<Runnable> later = new ArrayList<>();
        GroupCommit proposer = new GroupCommit(
                log, Runnable::run, () -> false, (task, delay) -> later.add(task), Duration.ofMinutes(1));
        var first = proposer.submitWithLinger(new Command.AdvanceTime());
        var urgent = proposer.submit(new Command.AdvanceTime());
        var next = proposer.submitWithLinger(new Command.AdvanceTime());

        later.removeFirst().run();
        assertThat(log.groupSizes()).containsExactly(2);

        later.removeFirst().run();
        log.finishAll();
        assertThat(List.of(first, urgent, next)).allMatch(CompletableFuture::isDone);
    }

    @Test
    void unawaitedCommandGetsItsOwnEntryAfterADelay() {
        List<Runnable> later = new ArrayList<>();
        GroupCommit withLongTimeout = new GroupCommit(
                log, Runnable::run, () -> false, (task, delay) -> later.add(task), Duration.ofMinutes(1));

        var alone = withLongTimeout.submitWithLinger(new Command.AdvanceTime());
        later.removeFirst().run();
        log.finishAll();
        assertThat(alone).isDone();

        var next = withLongTimeout.submitWithLinger(new Command.AdvanceTime());
        later.removeFirst().run();
        log.finishAll();
        assertThat(next).isDone();
        assertThat(log.groupSizes()).containsExactly(1, 1);
    }

    /**
     * The acknowledgements of one commit arrive while the next is flushed. Without this rule, a caller that never
     * pauses causes 1.7 entries per commit.
     */
    @Test
    void completionOfAnotherEntryDoesNotFlushUnawaitedCommands() {
        List<Runnable> later = new ArrayList<>();
        GroupCommit withLongTimeout = new GroupCommit(
                log, Runnable::run, () -> false, (task, delay) -> later.add(task), Duration.ofMinutes(1));
        var commit = withLongTimeout.submit(new Command.AdvanceTime());
        var acknowledgement = withLongTimeout.submitWithLinger(new Command.AdvanceTime());

        log.finishAll();

        assertThat(commit).isDone();
        assertThat(log.groupSizes()).containsExactly(1);
        later.removeFirst().run();
        log.finishAll();
        assertThat(acknowledgement).isDone();
    }

    @Test
    void overdueCommandIsAppendedOnceTheLogIsIdle() {
        List<Runnable> later = new ArrayList<>();
        GroupCommit withLongTimeout = new GroupCommit(
                log, Runnable::run, () -> false, (task, delay) -> later.add(task), Duration.ofMinutes(1));
        for (int i = 0; i < GroupCommit.MAX_ENTRIES_IN_FLIGHT; i++) {
            var unused = withLongTimeout.submit(new Command.AdvanceTime());
        }
        var acknowledgement = withLongTimeout.submitWithLinger(new Command.AdvanceTime());
        later.removeFirst().run();

        log.finishAll();

        assertThat(acknowledgement).isDone();
    }

    @Test
    void fullGroupIsAppendedWithoutDelay() {
        GroupCommit withLongTimeout =
                new GroupCommit(log, Runnable::run, () -> false, (never, delay) -> {}, Duration.ofMinutes(1));

        for (int i = 0; i < GroupCommit.MAX_BATCH_SIZE; i++) {
            var unused = withLongTimeout.submitWithLinger(new Command.AdvanceTime());
        }

        assertThat(log.groupSizes()).containsExactly(GroupCommit.MAX_BATCH_SIZE);
    }

    @Test
    void appendsEvenIfNoBatchingThreadCanStart() {
        Executor none = task -> {
            throw new OutOfMemoryError("a test's: unable to create native thread");
        };
        GroupCommit alone = new GroupCommit(log, none, () -> false);

        var first = alone.submit(new Command.AdvanceTime());
        var second = alone.submit(new Command.AdvanceTime());
        log.finishAll();

        assertThat(List.of(first, second)).allMatch(CompletableFuture::isDone);
    }

    @Test
    void aGroupThatDoesNotFitOneEntryIsHalved() {
        log.largest = 30;
        List<CompletableFuture<Reply>> responses = submit(GroupCommit.MAX_ENTRIES_IN_FLIGHT + 100);

        log.finishAll();

        assertThat(log.groupSizes().stream()
                        .filter(size -> size <= 30)
                        .mapToInt(Integer::intValue)
                        .sum())
                .isEqualTo(GroupCommit.MAX_ENTRIES_IN_FLIGHT + 100);
        assertThat(responses).allSatisfy(response -> assertThat(response).isCompleted());
    }

    @Test
    void finishingCommandIsNotRejectedWithNewWorkInItsEntry() {
        log.fullDisk = true;
        submit(GroupCommit.MAX_ENTRIES_IN_FLIGHT);
        CompletableFuture<Reply> finishing = commits.submit(new Command.AdvanceTime());
        CompletableFuture<Reply> beginning =
                commits.submit(new Command.Begin(Samples.id(1), null, Duration.ofSeconds(9), null));

        log.finishAll();

        assertThat(finishing).isCompleted();
        assertThatThrownBy(beginning::join).hasCauseInstanceOf(InsufficientSpaceException.class);
    }

    @Test
    void lowMemoryRejectsNewWorkButNotABegunCommitInTheSameEntry() {
        log.lowMemory = true;
        submit(GroupCommit.MAX_ENTRIES_IN_FLIGHT);
        CompletableFuture<Reply> ending = commits.submit(new Command.DecideCommit(SlowLog.BEGUN, List.of()));
        CompletableFuture<Reply> whole = commits.submit(new Command.DecideCommit(Samples.id(2), List.of()));
        CompletableFuture<Reply> beginning =
                commits.submit(new Command.Begin(Samples.id(3), null, Duration.ofSeconds(9), null));

        log.finishAll();

        assertThat(ending).isCompletedWithValue(new Reply.NoResult());
        assertThatThrownBy(whole::join).hasCauseInstanceOf(InsufficientSpaceException.class);
        assertThatThrownBy(beginning::join).hasCauseInstanceOf(InsufficientSpaceException.class);
    }

    @Test
    void fullDiskRejectsABegunCommitAfterOneRetryButNotFinishingWork() {
        log.fullDisk = true;
        submit(GroupCommit.MAX_ENTRIES_IN_FLIGHT);
        CompletableFuture<Reply> ending = commits.submit(new Command.DecideCommit(SlowLog.BEGUN, List.of()));
        CompletableFuture<Reply> beginning =
                commits.submit(new Command.Begin(Samples.id(3), null, Duration.ofSeconds(9), null));
        CompletableFuture<Reply> finishing = commits.submit(new Command.AdvanceTime());

        log.finishAll();

        assertThat(log.groupSizes()).endsWith(3, 1, 1);
        assertThat(finishing).isCompletedWithValue(new Reply.NoResult());
        assertThatThrownBy(ending::join).hasCauseInstanceOf(InsufficientSpaceException.class);
        assertThatThrownBy(beginning::join).hasCauseInstanceOf(InsufficientSpaceException.class);
    }

    @Test
    void logExceptionLeavesNoCallerWaiting() {
        log.broken = new IllegalStateException("broken");
        List<CompletableFuture<Reply>> responses = submit(GroupCommit.MAX_ENTRIES_IN_FLIGHT + 1);
        assertThat(responses)
                .allSatisfy(response ->
                        assertThatThrownBy(response::join).hasCauseInstanceOf(IndeterminateException.class));

        log.broken = null;
        CompletableFuture<Reply> next = commits.submit(new Command.AdvanceTime());
        log.finishAll();

        assertThat(next).isCompleted();
    }

    @Test
    void rejectsCallersBeyondTheLimit() {
        submit(GroupCommit.MAX_ENTRIES_IN_FLIGHT + GroupCommit.MAX_QUEUED);

        assertThatThrownBy(() -> commits.submit(new Command.AdvanceTime()).join())
                .hasCauseInstanceOf(OverloadedException.class);
    }

    private List<CompletableFuture<Reply>> submit(int count) {
        List<CompletableFuture<Reply>> responses = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            responses.add(commits.submit(new Command.AdvanceTime()));
        }
        return responses;
    }

    /** A log that blocks every append until the test releases it. */
    private static final class SlowLog implements ReplicatedLog {

        private static final TransactionId BEGUN = Samples.id(1);

        private record Pending(List<Command> commands, CompletableFuture<List<Reply>> replies) {

            int size() {
                return commands.size();
            }
        }

        private final CoordinatorState state;

        private final List<Pending> pending = new ArrayList<>();
        private final List<Integer> sizes = new ArrayList<>();
        private int largest = Integer.MAX_VALUE;
        private boolean fullDisk;
        private boolean lowMemory;
        private @Nullable Throwable broken;

        SlowLog() {
            Replica replica = new Replica("n1", 1, List.of());
            replica.install(0, InitialStates.atFloor());
            Command begin = new Command.Begin(BEGUN, null, Duration.ofMinutes(1), null);
            replica.apply(1, new LogEntry("n1", 1, 1, 1, new LogTime(BEGUN.createdAtMillis()), List.of(begin)));
            state = replica.applied().state();
        }

        private boolean lacksSpaceFor(Command command) {
            return fullDisk ? NewWork.startsWork(command) : lowMemory && NewWork.takesMemory(command, state);
        }

        List<Integer> groupSizes() {
            return sizes;
        }

        void finishFirst() {
            Pending first = pending.removeFirst();
            if (first.size() > largest) {
                first.replies()
                        .completeExceptionally(
                                new LogRefusedException(LogRefusedException.Reason.TOO_LARGE, "too large"));
            } else if (first.commands().stream().anyMatch(this::lacksSpaceFor)) {
                first.replies()
                        .completeExceptionally(new LogRefusedException(LogRefusedException.Reason.NO_SPACE, "full"));
            } else {
                first.replies().complete(Collections.nCopies(first.size(), new Reply.NoResult()));
            }
        }

        void finishAll() {
            while (!pending.isEmpty()) {
                finishFirst();
            }
        }

        @Override
        public CompletableFuture<List<Reply>> append(List<Command> commands) {
            if (broken instanceof Error error) {
                throw error;
            }
            if (broken instanceof RuntimeException exception) {
                throw exception;
            }
            sizes.add(commands.size());
            Pending added = new Pending(commands, new CompletableFuture<>());
            pending.add(added);
            return added.replies();
        }

        @Override
        public CompletableFuture<CoordinatorState> read() {
            return CompletableFuture.completedFuture(applied());
        }

        @Override
        public CoordinatorState applied() {
            return state;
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
