package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.Origin;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resends aborts in the background until a coordinator confirms a decision, so that prepared branches do not keep their locks
 * until the transaction times out. Resending is always safe: the first decision in the log wins, and a log that may lack a
 * commit accepts only an abort that rules one out. Nothing depends on it either: a dropped abort leaves the branches to their timeout.
 *
 * <p>One request is in flight at a time, on a daemon thread that exists only while aborts are queued. Thread-safe.
 */
final class AbortRetries {

    private static final Logger LOG = LoggerFactory.getLogger(AbortRetries.class);

    private static final int CAPACITY = 10_000;
    private static final int MAX_LOGGED = 20;
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);

    private final CoordinatorClient coordinators;
    private final int capacity;

    /** The first element is the one in flight. */
    private final Deque<Abort> queue = new ArrayDeque<>();

    private @Nullable Thread sender;
    private boolean closed;

    private record Abort(
            TransactionId transaction,
            @Nullable Origin origin,
            String reason,
            List<BranchRequest> branches,
            boolean commitRuledOut,
            long expiryNanos,
            Consumer<Boolean> onDecision) {}

    AbortRetries(CoordinatorClient coordinators) {
        this(coordinators, CAPACITY);
    }

    AbortRetries(CoordinatorClient coordinators, int capacity) {
        this.coordinators = coordinators;
        this.capacity = capacity;
    }

    boolean add(TransactionId transaction, String reason, List<BranchRequest> branches, Duration limit) {
        return add(transaction, null, reason, branches, false, limit, committed -> {});
    }

    /**
     * Queues an abort.
     *
     * @param limit the time after which it is dropped
     * @param onDecision receives whether the transaction is committed, once a coordinator has confirmed the decision
     * @return false if the queue is full or closed
     */
    synchronized boolean add(
            TransactionId transaction,
            @Nullable Origin origin,
            String reason,
            List<BranchRequest> branches,
            boolean commitRuledOut,
            Duration limit,
            Consumer<Boolean> onDecision) {
        if (closed || queue.size() >= capacity) {
            return false;
        }
        queue.add(new Abort(
                transaction,
                origin,
                reason,
                branches,
                commitRuledOut,
                System.nanoTime() + limit.toNanos(),
                onDecision));
        if (sender == null) {
            sender = DaemonThreads.start("concordat-abort-retries", this::run);
        }
        return true;
    }

    private void run() {
        try {
            boolean failed = true;
            for (Abort abort = next(); abort != null; abort = next()) {
                if (failed) {
                    TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
                }
                failed = !send(abort, ATTEMPT_TIMEOUT);
                afterAttempt(abort, failed);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            clearSender();
        }
    }

    /** Null ends the sender, atomically with the check, so that {@link #add} starts another. */
    private synchronized @Nullable Abort next() {
        long now = System.nanoTime();
        while (!closed && !queue.isEmpty()) {
            Abort first = queue.getFirst();
            if (first.expiryNanos() - now > 0) {
                return first;
            }
            queue.removeFirst();
            LOG.debug("Stopped resending the abort of a timed-out transaction, transaction={}", first.transaction());
        }
        clearSender();
        return null;
    }

    private synchronized void clearSender() {
        if (Thread.currentThread().equals(sender)) {
            sender = null;
        }
    }

    /** A failed abort moves to the end, so that one which is always rejected does not block the others. */
    private synchronized void afterAttempt(Abort abort, boolean failed) {
        if (queue.remove(abort) && failed) {
            queue.add(abort);
        }
    }

    private boolean send(Abort abort, Duration budget) {
        try {
            CommitReply reply = coordinators.abort(
                    abort.transaction(),
                    abort.origin(),
                    abort.reason(),
                    abort.branches(),
                    abort.commitRuledOut(),
                    budget);
            boolean decided = isDecision(reply);
            if (decided) {
                LOG.info(
                        "A coordinator confirmed the outcome of a transaction, transaction={}, outcome={}",
                        abort.transaction(),
                        reply instanceof CommitReply.Committed ? "committed" : "aborted");
                abort.onDecision().accept(reply instanceof CommitReply.Committed);
            }
            return decided;
        } catch (RuntimeException e) {
            LOG.debug("Could not resend an abort, transaction={}", abort.transaction(), e);
            return false;
        }
    }

    static boolean isDecision(CommitReply reply) {
        return reply instanceof CommitReply.Aborted || reply instanceof CommitReply.Committed;
    }

    /** Stops the sender and tries each queued abort once more on this thread, within the given total time. */
    void close(Duration budget) {
        long deadline = System.nanoTime() + budget.toNanos();
        List<TransactionId> undelivered = stop().stream()
                .filter(abort -> {
                    Duration remaining = Duration.ofNanos(deadline - System.nanoTime());
                    return remaining.toMillis() <= 0 || !send(abort, remaining);
                })
                .map(Abort::transaction)
                .toList();
        if (!undelivered.isEmpty()) {
            LOG.warn(
                    "Shutting down with undelivered aborts. Their branches keep their locks until they time out, or until"
                            + " you run the coordinator's abort command, count={}, transactions={}",
                    undelivered.size(),
                    undelivered.subList(0, Math.min(undelivered.size(), MAX_LOGGED)));
        }
    }

    private synchronized List<Abort> stop() {
        closed = true;
        if (sender != null) {
            sender.interrupt();
        }
        List<Abort> queued = List.copyOf(queue);
        queue.clear();
        return queued;
    }
}
