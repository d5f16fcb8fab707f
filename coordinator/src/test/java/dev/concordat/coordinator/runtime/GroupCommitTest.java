package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
        List<CompletableFuture<Reply>> failed = submit(3 * GroupCommit.MAX_ENTRIES_UNDER_WAY);
        assertThat(failed).allSatisfy(answer -> assertThat(answer).isCompletedExceptionally());

        log.broken = null;
        List<CompletableFuture<Reply>> answers = submit(1);
        log.finishAll();

        assertThat(answers).allSatisfy(answer -> assertThat(answer).isCompletedWithValue(new Reply.Noted()));
    }

    @Test
    void commandsSubmittedDuringAnAppendShareAnEntry() {
        List<CompletableFuture<Reply>> answers = submit(GroupCommit.MAX_ENTRIES_UNDER_WAY + 100);

        log.finishFirst();

        assertThat(log.groupSizes()).endsWith(1, 100);
        log.finishAll();
        assertThat(answers).allSatisfy(answer -> assertThat(answer).isCompleted());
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
        gathering.hurry();
        assertThat(log.groupSizes()).isEmpty();
        alone.set(true);
        gathering.hurry();
        assertThat(log.groupSizes())
                .as("all that was submitted before anybody waits")
                .containsExactly(2);

        ready.forEach(Runnable::run);
        log.finishAll();
        assertThat(List.of(one, other)).allMatch(CompletableFuture::isDone);
        assertThat(log.groupSizes()).containsExactly(2);
    }

    @Test
    void unawaitedCommandJoinsTheNextEntry() {
        List<Runnable> later = new ArrayList<>();
        GroupCommit patient = new GroupCommit(log, Runnable::run, () -> false, later::add, Duration.ofMinutes(1));

        var first = patient.submitWithOthers(new Command.AdvanceTime());
        var second = patient.submitWithOthers(new Command.AdvanceTime());
        assertThat(log.groupSizes()).isEmpty();
        assertThat(later).hasSize(1);

        var hurried = patient.submit(new Command.AdvanceTime());
        assertThat(log.groupSizes()).containsExactly(3);
        log.finishAll();
        assertThat(List.of(first, second, hurried)).allMatch(CompletableFuture::isDone);
    }

    @Test
    void unawaitedCommandGetsItsOwnEntryAfterADelay() {
        List<Runnable> later = new ArrayList<>();
        GroupCommit patient = new GroupCommit(log, Runnable::run, () -> false, later::add, Duration.ofMinutes(1));

        var alone = patient.submitWithOthers(new Command.AdvanceTime());
        later.removeFirst().run();
        log.finishAll();
        assertThat(alone).isDone();

        var next = patient.submitWithOthers(new Command.AdvanceTime());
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
        GroupCommit patient = new GroupCommit(log, Runnable::run, () -> false, later::add, Duration.ofMinutes(1));
        var commit = patient.submit(new Command.AdvanceTime());
        var acknowledgement = patient.submitWithOthers(new Command.AdvanceTime());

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
        GroupCommit patient = new GroupCommit(log, Runnable::run, () -> false, later::add, Duration.ofMinutes(1));
        for (int i = 0; i < GroupCommit.MAX_ENTRIES_UNDER_WAY; i++) {
            var unused = patient.submit(new Command.AdvanceTime());
        }
        var acknowledgement = patient.submitWithOthers(new Command.AdvanceTime());
        later.removeFirst().run();

        log.finishAll();

        assertThat(acknowledgement).isDone();
    }

    @Test
    void fullGroupIsAppendedWithoutDelay() {
        GroupCommit patient = new GroupCommit(log, Runnable::run, () -> false, never -> {}, Duration.ofMinutes(1));

        for (int i = 0; i < GroupCommit.MAX_GROUP; i++) {
            var unused = patient.submitWithOthers(new Command.AdvanceTime());
        }

        assertThat(log.groupSizes()).containsExactly(GroupCommit.MAX_GROUP);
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
        List<CompletableFuture<Reply>> answers = submit(GroupCommit.MAX_ENTRIES_UNDER_WAY + 100);

        log.finishAll();

        assertThat(log.groupSizes().stream()
                        .filter(size -> size <= 30)
                        .mapToInt(Integer::intValue)
                        .sum())
                .isEqualTo(GroupCommit.MAX_ENTRIES_UNDER_WAY + 100);
        assertThat(answers).allSatisfy(answer -> assertThat(answer).isCompleted());
    }

    @Test
    void finishingCommandIsNotRejectedWithNewWorkInItsEntry() {
        log.fullDisk = true;
        submit(GroupCommit.MAX_ENTRIES_UNDER_WAY);
        CompletableFuture<Reply> finishing = commits.submit(new Command.AdvanceTime());
        CompletableFuture<Reply> beginning =
                commits.submit(new Command.Begin(Samples.id(1), null, Duration.ofSeconds(9)));

        log.finishAll();

        assertThat(finishing).isCompleted();
        assertThatThrownBy(beginning::join).hasCauseInstanceOf(NoRoomException.class);
    }

    @Test
    void lowMemoryRejectsNewWorkButNotABegunCommitInTheSameEntry() {
        log.shortMemory = true;
        submit(GroupCommit.MAX_ENTRIES_UNDER_WAY);
        CompletableFuture<Reply> ending = commits.submit(new Command.DecideCommit(SlowLog.BEGUN, List.of()));
        CompletableFuture<Reply> whole = commits.submit(new Command.DecideCommit(Samples.id(2), List.of()));
        CompletableFuture<Reply> beginning =
                commits.submit(new Command.Begin(Samples.id(3), null, Duration.ofSeconds(9)));

        log.finishAll();

        assertThat(ending).isCompletedWithValue(new Reply.Noted());
        assertThatThrownBy(whole::join).hasCauseInstanceOf(NoRoomException.class);
        assertThatThrownBy(beginning::join).hasCauseInstanceOf(NoRoomException.class);
    }

    @Test
    void fullDiskRejectsABegunCommitAfterOneRetryButNotFinishingWork() {
        log.fullDisk = true;
        submit(GroupCommit.MAX_ENTRIES_UNDER_WAY);
        CompletableFuture<Reply> ending = commits.submit(new Command.DecideCommit(SlowLog.BEGUN, List.of()));
        CompletableFuture<Reply> beginning =
                commits.submit(new Command.Begin(Samples.id(3), null, Duration.ofSeconds(9)));
        CompletableFuture<Reply> finishing = commits.submit(new Command.AdvanceTime());

        log.finishAll();

        assertThat(log.groupSizes()).endsWith(3, 2, 1);
        assertThat(finishing).isCompletedWithValue(new Reply.Noted());
        assertThatThrownBy(ending::join).hasCauseInstanceOf(NoRoomException.class);
        assertThatThrownBy(beginning::join).hasCauseInstanceOf(NoRoomException.class);
    }

    @Test
    void logExceptionLeavesNoCallerWaiting() {
        log.broken = new IllegalStateException("broken");
        List<CompletableFuture<Reply>> answers = submit(GroupCommit.MAX_ENTRIES_UNDER_WAY + 1);
        assertThat(answers).allSatisfy(answer -> assertThatThrownBy(answer::join)
                .hasCauseInstanceOf(IndeterminateException.class));

        log.broken = null;
        CompletableFuture<Reply> next = commits.submit(new Command.AdvanceTime());
        log.finishAll();

        assertThat(next).isCompleted();
    }

    @Test
    void rejectsCallersBeyondTheLimit() {
        submit(GroupCommit.MAX_ENTRIES_UNDER_WAY + GroupCommit.MAX_WAITING);

        assertThatThrownBy(() -> commits.submit(new Command.AdvanceTime()).join())
                .hasCauseInstanceOf(OverloadedException.class);
    }

    private List<CompletableFuture<Reply>> submit(int count) {
        List<CompletableFuture<Reply>> answers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            answers.add(commits.submit(new Command.AdvanceTime()));
        }
        return answers;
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
        private boolean shortMemory;
        private @Nullable Throwable broken;

        SlowLog() {
            Replica replica = new Replica("n1", 1, List.of());
            Command begin = new Command.Begin(BEGUN, null, Duration.ofMinutes(1));
            replica.apply(1, new LogEntry("n1", 1, 1, 1, new LogTime(BEGUN.createdAtMillis()), List.of(begin)));
            state = replica.applied().state();
        }

        private boolean hasNoRoomFor(Command command) {
            return fullDisk ? NewWork.isIn(command) : shortMemory && NewWork.takesMemory(command, state);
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
            } else if (first.commands().stream().anyMatch(this::hasNoRoomFor)) {
                first.replies()
                        .completeExceptionally(new LogRefusedException(LogRefusedException.Reason.NO_SPACE, "full"));
            } else {
                first.replies().complete(Collections.nCopies(first.size(), new Reply.Noted()));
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
