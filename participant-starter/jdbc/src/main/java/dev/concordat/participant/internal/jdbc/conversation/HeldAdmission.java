package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.KnownHolders;
import dev.concordat.participant.internal.transaction.context.ServedDuringShutdown;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for the held transactions of one database. A transaction needs a place before it may keep a
 * connection, and waits for one in a bounded queue. A transaction that has a place waits only for a further
 * connection. Thread-safe.
 */
public final class HeldAdmission {

    private static final Duration MAX_FIRST_WAIT = Duration.ofSeconds(30);
    private static final long MIN_SHORT_WAIT_MILLIS = 1_750;
    private static final long MAX_SHORT_WAIT_MILLIS = 2_500;

    private final String instance;
    private final HeldLimits limits;
    private final HeldPlaces places;
    private final WaitCounters counters = new WaitCounters();
    private final ShortageLog shortages = new ShortageLog();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition drained = lock.newCondition();
    private final List<PlaceRequest> queue = new ArrayList<>();
    private @Nullable Long drainStart;
    private boolean drainEnded;
    private volatile Supplier<Optional<String>> databaseProblem = Optional::empty;

    /** One use of a transaction's place. Closing it again has no effect. */
    public interface Place extends AutoCloseable {

        Place NONE = () -> {};

        @Override
        void close();
    }

    HeldAdmission(String instance, HeldLimits limits) {
        this.instance = instance;
        this.limits = limits;
        this.places = new HeldPlaces(limits);
    }

    /** Sets the source of a problem of the database, which explains a shortage better than the pool's size. It must not block. */
    public void setDatabaseProblem(Supplier<Optional<String>> problem) {
        databaseProblem = problem;
    }

    /**
     * Returns a place if that needs no wait.
     *
     * @throws BranchRefusedException if the instance is shutting down
     */
    public Optional<Place> tryEnter(BranchScope scope) {
        PlaceRequest request = new PlaceRequest(scope, lock.newCondition());
        return locked(() -> tryAdmit(request)) ? Optional.of(placeOf(scope.transaction())) : Optional.empty();
    }

    /**
     * Waits for a place. The wait is short if the transaction holds a connection, because it may be part of a cycle.
     *
     * @param keepsConnection whether the caller could not return its own connection for the wait
     * @throws BranchRefusedException if no place becomes free in time, the queue is full, or the instance is shutting down
     */
    public Place enter(BranchScope scope, boolean keepsConnection) {
        PlaceRequest request = new PlaceRequest(scope, lock.newCondition());
        lock.lock();
        try {
            if (!tryAdmit(request)) {
                await(request, maxWait(scope.timeLeft(), keepsConnection || request.connections > 0));
            }
            return placeOf(scope.transaction());
        } finally {
            lock.unlock();
        }
    }

    /** Whether a transaction with a place may hold {@code count} connections beyond its first, without a wait. */
    public boolean tryHoldFurther(BranchScope scope, int count) {
        return locked(() -> places.tryHoldFurther(scope.transaction(), count, false));
    }

    /** Waits until it may. After the longest wait it proceeds anyway, because the connection may come from another pool. */
    public void awaitFurther(BranchScope scope, int count) {
        lock.lock();
        try {
            for (boolean overdue : List.of(false, true)) {
                long remaining = maxWait(scope.timeLeft(), !overdue).toNanos();
                while (!places.tryHoldFurther(scope.transaction(), count, overdue) && remaining > 0) {
                    remaining = drained.awaitNanos(remaining);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }

    /** The jitter ends the waits of a cycle one after the other. A long wait leaves half of the time for the work. */
    static Duration maxWait(Duration timeLeft, boolean holdsConnection) {
        Duration limit = holdsConnection
                ? Duration.ofMillis(ThreadLocalRandom.current().nextLong(MIN_SHORT_WAIT_MILLIS, MAX_SHORT_WAIT_MILLIS))
                : MAX_FIRST_WAIT;
        Duration half = timeLeft.dividedBy(2);
        return half.compareTo(limit) < 0 ? half : limit;
    }

    private void await(PlaceRequest request, Duration maxWait) {
        if (queue.size() >= limits.maxWaiting(request.connections)) {
            PlaceRequest displaced = request.findDisplaceable(queue).orElseThrow(() -> queueFull(request));
            queue.remove(displaced);
            displaced.decide(PlaceRequest.State.DISPLACED);
        }
        queue.add(request);
        queue.sort(PlaceRequest.ORDER);
        long start = System.nanoTime();
        try {
            long remaining = maxWait.toNanos();
            while (request.state == PlaceRequest.State.WAITING && remaining > 0) {
                requireRunning(request);
                long left = request.decided.awaitNanos(Math.min(remaining, ShortageLog.NOTABLE_WAIT.toNanos()));
                if (left <= 0) {
                    shortages.warn(places, queue.size(), databaseProblem.get());
                }
                remaining = maxWait.toNanos() - (System.nanoTime() - start);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            queue.remove(request);
            if (request.state != PlaceRequest.State.DISPLACED) {
                counters.recordWait(request.state == PlaceRequest.State.ADMITTED, System.nanoTime() - start);
            }
            drained.signalAll();
        }
        if (request.state == PlaceRequest.State.DISPLACED) {
            throw queueFull(request);
        }
        if (request.state == PlaceRequest.State.WAITING) {
            long waited = Duration.ofNanos(System.nanoTime() - start).toMillis();
            throw full(request.scope, "this one has waited for " + waited + " ms");
        }
    }

    private BranchRefusedException queueFull(PlaceRequest request) {
        counters.recordRejected();
        shortages.warn(places, queue.size(), databaseProblem.get());
        return full(request.scope, queue.size() + " more are waiting");
    }

    BranchRefusedException full(BranchScope scope, String detail) {
        return BranchRefusedException.overloaded(
                scope.transaction(),
                "this instance holds " + size() + " transactions open already, and " + detail
                        + ". "
                        + databaseProblem
                                .get()
                                .map(problem -> "They cannot finish, because " + problem
                                        + ". Retry later, and check the database")
                                .orElse(
                                        "Retry later. To hold more, raise the connection pool size, and concordat.participant.max-held if it is set"),
                null);
    }

    private boolean tryAdmit(PlaceRequest request) {
        if (!places.contains(request.transaction())) {
            requireRunning(request);
        }
        boolean admitted = admit(request);
        if (admitted && !queue.isEmpty()) {
            // Other calls of the same transaction may be waiting.
            admitWaiting();
        }
        return admitted;
    }

    private boolean admit(PlaceRequest request) {
        if (!places.contains(request.transaction())) {
            if (!places.hasRoomFor(request.scope.begunBy(), request.connections) || isRefusedByDrain(request)) {
                return false;
            }
            KnownHolders holders = request.scope.holders();
            holders.recordReserved(instance);
            boolean awaited = drainStart == null || !request.ignoresDrain();
            places.add(request.scope, request.connections, awaited, () -> holders.recordReleased(instance));
        }
        places.use(request.transaction());
        request.decide(PlaceRequest.State.ADMITTED);
        return true;
    }

    private void admitWaiting() {
        if (places.hasNoFirst()) {
            queue.stream()
                    .filter(request -> request.connections == 0)
                    .findFirst()
                    .filter(this::admit)
                    .ifPresent(queue::remove);
        }
        for (PlaceRequest request : List.copyOf(queue)) {
            if (admit(request)) {
                queue.remove(request);
            }
        }
    }

    private void requireRunning(PlaceRequest request) {
        if (isRefusedByDrain(request)) {
            throw BranchRefusedException.overloaded(request.transaction(), "this instance is shutting down", null);
        }
    }

    /** A request that was running when the shutdown began can still finish in time, and so can one that the shutdown serves. */
    private boolean isRefusedByDrain(PlaceRequest request) {
        if (drainStart == null || request.ignoresDrain()) {
            return false;
        }
        long drainAge = System.nanoTime() - drainStart;
        return drainEnded
                || (request.scope.age().toNanos() <= drainAge && !ServedDuringShutdown.isMarked(request.scope));
    }

    private Place placeOf(TransactionId transaction) {
        AtomicBoolean closed = new AtomicBoolean();
        return () -> {
            if (closed.compareAndSet(false, true)) {
                release(transaction);
            }
        };
    }

    private void release(TransactionId transaction) {
        lock.lock();
        try {
            places.release(transaction);
            if (!places.contains(transaction)) {
                admitWaiting();
                drained.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Rejects new requests, and waits for the earlier ones. After the timeout it rejects those that still wait too. */
    void drain(Duration timeout) {
        lock.lock();
        try {
            beginDrain();
            drainEnded = !awaitDrained(timeout);
            queue.forEach(request -> request.decided.signal());
        } finally {
            lock.unlock();
        }
    }

    /** Rejects new requests from now on. */
    public void beginDrain() {
        lock.lock();
        try {
            if (drainStart == null) {
                drainStart = System.nanoTime();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether no transaction that a shutdown waits for has a place or waits for one. */
    public boolean isDrained() {
        return locked(() -> !places.hasAwaited() && queue.stream().allMatch(PlaceRequest::ignoresDrain));
    }

    /** Requires the lock. Returns false if the wait has used up the timeout. */
    private boolean awaitDrained(Duration timeout) {
        try {
            long remaining = timeout.toNanos();
            while (remaining > 0 && !isDrained()) {
                remaining = drained.awaitNanos(remaining);
            }
            return remaining > 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Whether {@link #drain} has waited for this transaction until its timeout. */
    boolean isOverdue(TransactionId transaction) {
        return locked(() -> drainEnded && places.isAwaited(transaction));
    }

    void resume() {
        lock.lock();
        try {
            drainStart = null;
            drainEnded = false;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the number of transactions that have a place. */
    public int size() {
        return locked(places::size);
    }

    /** Returns the scopes that have a place, oldest first. */
    public List<BranchScope> scopes() {
        return locked(places::scopes);
    }

    /** Returns the scopes that wait for a place. */
    public List<BranchScope> waitingScopes() {
        return locked(() -> queue.stream().map(request -> request.scope).toList());
    }

    public int waiting() {
        return locked(queue::size);
    }

    public WaitCounters counters() {
        return counters;
    }

    private <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }
}
