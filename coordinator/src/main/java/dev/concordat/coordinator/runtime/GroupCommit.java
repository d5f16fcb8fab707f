package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.LogIndeterminateException;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.NewWork;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.OlderIdRules;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
import java.util.function.ObjLongConsumer;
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
    static final int MAX_QUEUED = 10_000;

    /** Maximum number of commands in one entry. */
    static final int MAX_BATCH_SIZE = 256;

    /**
     * Approximate maximum of entries in flight: one is flushed while the next is sent. A higher limit makes all entries
     * smaller, and an entry's overhead costs the cluster more than its commands.
     */
    static final int MAX_ENTRIES_IN_FLIGHT = 2;

    /** How long a command that is not urgent may be delayed to share an entry. */
    static final Duration LINGER = Duration.ofMillis(50);

    /**
     * Timeout of an append. It is longer than any log takes, and keeps a bug in the log from blocking callers forever.
     */
    private static final Duration APPEND_TIMEOUT = Duration.ofMinutes(1);

    private final ReplicatedLog log;
    private final Executor flushExecutor;
    private final BlockingQueue<QueuedCommand> queue = new ArrayBlockingQueue<>(MAX_QUEUED);
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicBoolean flushScheduled = new AtomicBoolean();
    private final BooleanSupplier isOnlyCaller;
    private final ObjLongConsumer<Runnable> lingerTimer;
    private final Duration appendTimeout;
    private final AtomicBoolean lingerScheduled = new AtomicBoolean();

    /**
     * Whether the waiting commands justify an entry. Set after a command is added and cleared before any is removed, so
     * that no command is left behind.
     */
    private final AtomicBoolean flushDue = new AtomicBoolean();

    /**
     * Creates a proposer that appends to the given log.
     *
     * @param flushExecutor runs the task that sends the waiting commands. If it lets other runnable threads go first, their
     *     commands share the entry
     * @param isOnlyCaller whether a caller that starts to wait is the only one, so that no other command will share its
     *     entry
     */
    public GroupCommit(ReplicatedLog log, Executor flushExecutor, BooleanSupplier isOnlyCaller) {
        this(
                log,
                flushExecutor,
                isOnlyCaller,
                (task, nanos) -> CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, flushExecutor)
                        .execute(task),
                APPEND_TIMEOUT);
    }

    /**
     * Creates a proposer with explicit timing.
     *
     * @param lingerTimer like {@code flushExecutor}, but with a delay in nanoseconds
     * @param appendTimeout the timeout after which the outcome of an entry counts as unknown
     */
    GroupCommit(
            ReplicatedLog log,
            Executor flushExecutor,
            BooleanSupplier isOnlyCaller,
            ObjLongConsumer<Runnable> lingerTimer,
            Duration appendTimeout) {
        this.log = log;
        this.flushExecutor = flushExecutor;
        this.isOnlyCaller = isOnlyCaller;
        this.lingerTimer = lingerTimer;
        this.appendTimeout = appendTimeout;
    }

    private record QueuedCommand(Command command, CompletableFuture<Reply> reply, long queuedAt) {}

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        CompletableFuture<Reply> reply = enqueue(command);
        requestFlush();
        return reply;
    }

    @Override
    public CompletableFuture<Reply> submitBeforeFlush(Command command) {
        if (!isOnlyCaller.getAsBoolean()) {
            return submit(command);
        }
        CompletableFuture<Reply> reply = submitWithLinger(command);
        flushDue.set(true);
        return reply;
    }

    @Override
    public void flushIfOnlyCaller() {
        if (isOnlyCaller.getAsBoolean()) {
            appendNextBatch(true);
        } else if (flushDue.get()) {
            requestFlush();
        }
    }

    @Override
    public CompletableFuture<Reply> submitWithLinger(Command command) {
        CompletableFuture<Reply> reply = enqueue(command);
        if (queue.size() < MAX_BATCH_SIZE) {
            scheduleLinger();
        } else {
            requestFlush();
        }
        return reply;
    }

    private void requestFlush() {
        flushDue.set(true);
        if (inFlight.get() < MAX_ENTRIES_IN_FLIGHT) {
            scheduleFlush();
        }
    }

    private CompletableFuture<Reply> enqueue(Command command) {
        // S18: every command passes here, so no member receives one that it cannot read.
        int requiredLevel = FeatureLevels.neededBy(command);
        CoordinatorState state = log.applied();
        if (requiredLevel > state.nodes().level()) {
            return CompletableFuture.failedFuture(new LevelTooLowException(requiredLevel, state.nodes()));
        }
        // I14: a state at the floor has the log's start, which is recorded before the level rises.
        Rejection refusal = OlderIdRules.refusalOf(state, command);
        if (refusal != null) {
            return CompletableFuture.completedFuture(new Reply.Rejected(refusal));
        }
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        if (!queue.offer(new QueuedCommand(command, reply, System.nanoTime()))) {
            return CompletableFuture.failedFuture(
                    new OverloadedException(MAX_QUEUED + " commands are waiting for the log"));
        }
        return reply;
    }

    /** Schedules one send for all commands that arrive before it runs. */
    private void scheduleFlush() {
        if (queue.isEmpty() || !flushScheduled.compareAndSet(false, true)) {
            return;
        }
        try {
            flushExecutor.execute(() -> runScheduledFlush(flushScheduled));
        } catch (RuntimeException | Error error) {
            runScheduledFlush(flushScheduled);
        }
    }

    /** Sets the timer for the oldest command. If that leaves with an urgent one, the timer starts no entry for later ones. */
    private void scheduleLinger() {
        QueuedCommand oldest = queue.peek();
        if (oldest == null || !lingerScheduled.compareAndSet(false, true)) {
            return;
        }
        try {
            lingerTimer.accept(() -> endLinger(oldest), oldest.queuedAt() + LINGER.toNanos() - System.nanoTime());
        } catch (RuntimeException | Error error) {
            runScheduledFlush(lingerScheduled);
        }
    }

    private void endLinger(QueuedCommand oldest) {
        if (oldest.equals(queue.peek())) {
            runScheduledFlush(lingerScheduled);
        } else {
            lingerScheduled.set(false);
            scheduleLinger();
        }
    }

    private void runScheduledFlush(AtomicBoolean scheduled) {
        scheduled.set(false);
        flushDue.set(true);
        drainQueue();
    }

    private void drainQueue() {
        while (inFlight.get() < MAX_ENTRIES_IN_FLIGHT && flushDue.get()) {
            appendNextBatch(false);
        }
    }

    private void appendNextBatch(boolean mayBlock) {
        if (inFlight.get() >= MAX_ENTRIES_IN_FLIGHT || !flushDue.getAndSet(false)) {
            return;
        }
        List<QueuedCommand> batch = new ArrayList<>(MAX_BATCH_SIZE);
        if (queue.drainTo(batch, MAX_BATCH_SIZE) == MAX_BATCH_SIZE) {
            flushDue.set(true);
        }
        if (!batch.isEmpty()) {
            try {
                append(batch, mayBlock);
            } catch (RuntimeException | Error error) {
                // The commands have left the queue, so nothing else would complete them.
                complete(batch, null, error);
            }
        }
    }

    private void append(List<QueuedCommand> batch, boolean mayBlock) {
        inFlight.incrementAndGet();
        try {
            var unused = appendToLog(batch, mayBlock).handle((replies, failure) -> {
                try {
                    onAppendResult(batch, replies, failure);
                } catch (RuntimeException | Error error) {
                    // No caller may wait forever. Futures that are already complete keep their result.
                    complete(batch, null, error);
                } finally {
                    inFlight.decrementAndGet();
                    drainQueue();
                }
                return replies;
            });
        } catch (RuntimeException | Error error) {
            inFlight.decrementAndGet();
            complete(batch, null, error);
        }
    }

    private void onAppendResult(List<QueuedCommand> batch, @Nullable List<Reply> replies, @Nullable Throwable failure) {
        if (isTooLarge(failure) && batch.size() > 1) {
            append(batch.subList(0, batch.size() / 2), false);
            append(batch.subList(batch.size() / 2, batch.size()), false);
        } else if (failure != null && translate(failure) instanceof InsufficientSpaceException) {
            refuseNewWork(batch, failure);
        } else {
            complete(batch, replies, failure);
        }
    }

    /**
     * Appends the batch. An exception from the log becomes a failed future, so that the callers get a result and the
     * in-flight slot is released.
     */
    private CompletableFuture<List<Reply>> appendToLog(List<QueuedCommand> batch, boolean mayBlock) {
        try {
            List<Command> commands = batch.stream().map(QueuedCommand::command).toList();
            // Use a copy, because the log may rely on the completion of its own future for counting.
            return (mayBlock ? log.appendAndWait(commands) : log.append(commands))
                    .copy()
                    .orTimeout(appendTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Rejects the new work in a batch, and appends the other commands again. The failure does not indicate what is low, so commands
     * with different needs are appended separately. Each retried batch is smaller than the previous one.
     */
    private void refuseNewWork(List<QueuedCommand> batch, Throwable failure) {
        CoordinatorState state = log.applied();
        Map<Boolean, List<QueuedCommand>> byMemory = batch.stream()
                .collect(Collectors.partitioningBy(queued -> NewWork.takesMemory(queued.command(), state)));
        complete(Objects.requireNonNull(byMemory.get(true)), null, failure);
        Map<List<Boolean>, List<QueuedCommand>> byNeeds = Objects.requireNonNull(byMemory.get(false)).stream()
                .collect(Collectors.groupingBy(
                        queued -> List.of(
                                NewWork.startsWork(queued.command()), NewWork.growsState(queued.command(), state)),
                        LinkedHashMap::new,
                        Collectors.toList()));
        for (List<QueuedCommand> part : byNeeds.values()) {
            if (part.size() < batch.size()) {
                append(part, false);
            } else {
                complete(part, null, failure);
            }
        }
    }

    private static void complete(
            List<QueuedCommand> batch, @Nullable List<Reply> replies, @Nullable Throwable failure) {
        if (failure != null || replies == null) {
            RuntimeException reason = translate(failure);
            batch.forEach(queued -> queued.reply().completeExceptionally(reason));
            return;
        }
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).reply().complete(replies.get(i));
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
                case NO_SPACE -> new InsufficientSpaceException(message);
                case ALL_DISKS_LOW -> InsufficientSpaceException.onAllDisks(message);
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
