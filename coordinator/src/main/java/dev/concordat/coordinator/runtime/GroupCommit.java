package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.LogIndeterminateException;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.NewWork;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Batches commands into log entries (group commit). If the log is idle, a command is appended immediately, together
 * with any that arrived at the same moment. Commands that arrive while entries are being flushed wait and share the
 * next entry. The batch size therefore follows the load, and only commands that are not urgent are delayed to fill
 * a batch.
 */
public final class GroupCommit implements Proposer {

    /** Maximum number of commands waiting for an entry. Further commands are rejected. */
    static final int MAX_WAITING = 10_000;

    /** Maximum number of commands in one entry. */
    static final int MAX_GROUP = 256;

    /**
     * Approximate maximum of entries in flight: one is flushed while the next is sent. A higher limit makes all entries
     * smaller, and an entry's overhead costs the cluster more than its commands.
     */
    static final int MAX_ENTRIES_UNDER_WAY = 2;

    /** How long a command that is not urgent may be delayed to share an entry. */
    static final Duration PATIENCE = Duration.ofMillis(50);

    /**
     * Timeout of an append. It is longer than any log takes, and keeps a bug in the log from blocking callers forever.
     */
    private static final Duration BOUND = Duration.ofMinutes(1);

    private final ReplicatedLog log;
    private final Executor gatherer;
    private final BlockingQueue<Waiting> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final AtomicInteger underWay = new AtomicInteger();
    private final AtomicBoolean gathers = new AtomicBoolean();
    private final BooleanSupplier isAlone;
    private final Executor later;
    private final Duration bound;
    private final AtomicBoolean looksLater = new AtomicBoolean();

    /**
     * Whether the waiting commands justify an entry. Set after a command is added and cleared before any is removed, so
     * that no command is left behind.
     */
    private final AtomicBoolean isDue = new AtomicBoolean();

    /**
     * Creates a proposer that appends to the given log.
     *
     * @param gatherer runs the task that sends the waiting commands. If it lets other runnable threads go first, their
     *     commands share the entry
     * @param isAlone whether a caller that starts to wait is the only one, so that no other command will share its
     *     entry
     */
    public GroupCommit(ReplicatedLog log, Executor gatherer, BooleanSupplier isAlone) {
        this(
                log,
                gatherer,
                isAlone,
                CompletableFuture.delayedExecutor(PATIENCE.toMillis(), TimeUnit.MILLISECONDS, gatherer),
                BOUND);
    }

    /**
     * Creates a proposer with explicit timing.
     *
     * @param later like {@code gatherer}, but delayed by {@link #PATIENCE}
     * @param bound the timeout after which the outcome of an entry counts as unknown
     */
    GroupCommit(ReplicatedLog log, Executor gatherer, BooleanSupplier isAlone, Executor later, Duration bound) {
        this.log = log;
        this.gatherer = gatherer;
        this.isAlone = isAlone;
        this.later = later;
        this.bound = bound;
    }

    private record Waiting(Command command, CompletableFuture<Reply> answer) {}

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        CompletableFuture<Reply> answer = add(command);
        sendSoon();
        return answer;
    }

    @Override
    public void hurry() {
        if (isAlone.getAsBoolean()) {
            sendWaiting();
        }
    }

    @Override
    public CompletableFuture<Reply> submitWithOthers(Command command) {
        CompletableFuture<Reply> answer = add(command);
        if (waiting.size() < MAX_GROUP) {
            sendBy(later, looksLater);
        } else {
            sendSoon();
        }
        return answer;
    }

    private void sendSoon() {
        isDue.set(true);
        if (underWay.get() < MAX_ENTRIES_UNDER_WAY) {
            sendBy(gatherer, gathers);
        }
    }

    private CompletableFuture<Reply> add(Command command) {
        // Reject it here, because in an entry it would also fail the other commands.
        if (FeatureLevels.neededBy(command) > log.applied().nodes().level()) {
            return CompletableFuture.failedFuture(
                    new UnavailableException("not every node can read this command yet", null));
        }
        CompletableFuture<Reply> answer = new CompletableFuture<>();
        if (!waiting.offer(new Waiting(command, answer))) {
            return CompletableFuture.failedFuture(
                    new OverloadedException(MAX_WAITING + " commands are waiting for the log"));
        }
        return answer;
    }

    /** Schedules one send for all commands that arrive before it runs. */
    private void sendBy(Executor executor, AtomicBoolean isOnItsWay) {
        if (waiting.isEmpty() || !isOnItsWay.compareAndSet(false, true)) {
            return;
        }
        try {
            executor.execute(() -> sendNow(isOnItsWay));
        } catch (RuntimeException | Error noThread) {
            sendNow(isOnItsWay);
        }
    }

    private void sendNow(AtomicBoolean isOnItsWay) {
        isOnItsWay.set(false);
        isDue.set(true);
        sendWaiting();
    }

    private void sendWaiting() {
        while (underWay.get() < MAX_ENTRIES_UNDER_WAY && isDue.getAndSet(false)) {
            List<Waiting> group = new ArrayList<>(MAX_GROUP);
            if (waiting.drainTo(group, MAX_GROUP) == MAX_GROUP) {
                isDue.set(true);
            }
            if (!group.isEmpty()) {
                try {
                    append(group);
                } catch (RuntimeException | Error broken) {
                    // The commands have left the queue, so nothing else would complete them.
                    answer(group, null, broken);
                }
            }
        }
    }

    private void append(List<Waiting> group) {
        underWay.incrementAndGet();
        try {
            var unused = appended(group).handle((replies, failure) -> {
                try {
                    ended(group, replies, failure);
                } catch (RuntimeException | Error broken) {
                    // No caller may wait forever. Futures that are already complete keep their result.
                    answer(group, null, broken);
                } finally {
                    underWay.decrementAndGet();
                    sendWaiting();
                }
                return replies;
            });
        } catch (RuntimeException | Error noMemory) {
            underWay.decrementAndGet();
            answer(group, null, noMemory);
        }
    }

    private void ended(List<Waiting> group, @Nullable List<Reply> replies, @Nullable Throwable failure) {
        if (isTooLarge(failure) && group.size() > 1) {
            append(group.subList(0, group.size() / 2));
            append(group.subList(group.size() / 2, group.size()));
        } else if (failure != null && translate(failure) instanceof NoRoomException) {
            refuseNewWork(group, failure);
        } else {
            answer(group, replies, failure);
        }
    }

    /**
     * Appends the batch. An exception from the log becomes a failed future, so that the callers get a result and the
     * in-flight slot is released.
     */
    private CompletableFuture<List<Reply>> appended(List<Waiting> group) {
        try {
            // Use a copy, because the log may rely on the completion of its own future for counting.
            return log.append(group.stream().map(Waiting::command).toList())
                    .copy()
                    .orTimeout(bound.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Rejects the new work in a batch, and appends the commands that finish existing work again without it. The failure
     * does not indicate whether memory or disk space is low, so memory is assumed first if any command would use some.
     * Each retried batch is smaller than the previous one.
     */
    private void refuseNewWork(List<Waiting> group, Throwable failure) {
        CoordinatorState state = log.applied();
        Predicate<Waiting> takesMemory = each -> NewWork.takesMemory(each.command(), state);
        Predicate<Waiting> isNew =
                group.stream().anyMatch(takesMemory) ? takesMemory : each -> NewWork.isIn(each.command());
        Map<Boolean, List<Waiting>> byKind = group.stream().collect(Collectors.partitioningBy(isNew));
        answer(Objects.requireNonNull(byKind.get(true)), null, failure);
        List<Waiting> rest = Objects.requireNonNull(byKind.get(false));
        if (!rest.isEmpty() && rest.size() < group.size()) {
            append(rest);
        } else {
            answer(rest, null, failure);
        }
    }

    private static void answer(List<Waiting> group, @Nullable List<Reply> replies, @Nullable Throwable failure) {
        if (failure != null || replies == null) {
            RuntimeException reason = translate(failure);
            group.forEach(each -> each.answer().completeExceptionally(reason));
            return;
        }
        for (int i = 0; i < group.size(); i++) {
            group.get(i).answer().complete(replies.get(i));
        }
    }

    private static boolean isTooLarge(@Nullable Throwable failure) {
        return unwrap(failure) instanceof LogRefusedException refused
                && refused.reason() == LogRefusedException.Reason.TOO_LARGE;
    }

    static RuntimeException translate(@Nullable Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof LogRefusedException refused) {
            String message = String.valueOf(refused.getMessage());
            return switch (refused.reason()) {
                case OVERLOADED -> new OverloadedException(message);
                case NO_SPACE -> new NoRoomException(message);
                case NO_LEADER, NOT_READY, TOO_LARGE, UNAVAILABLE -> new UnavailableException(message, refused);
            };
        }
        if (cause instanceof LogIndeterminateException indeterminate) {
            return new IndeterminateException(String.valueOf(indeterminate.getMessage()), indeterminate);
        }
        if (cause instanceof TimeoutException) {
            return new IndeterminateException("the log did not respond", cause);
        }
        // After any other failure, the entry may have been written.
        return new IndeterminateException("the log failed in an unknown way", cause);
    }

    private static @Nullable Throwable unwrap(@Nullable Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
