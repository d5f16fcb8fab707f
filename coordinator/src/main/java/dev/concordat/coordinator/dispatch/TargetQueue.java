package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Undelivered;
import dev.concordat.protocol.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one target's branches that await delivery, and its in-flight calls. The first attempt of a commit goes to the
 * instance that prepared the branch, if the branch names one: any other must look it up in the database first.
 */
final class TargetQueue {

    /** The maximum number of branches in a call that probes whether the target has recovered. */
    static final int PROBE_BATCH_SIZE = 8;

    /** How soon a blocked queue checks again, in milliseconds. */
    static final long RECHECK_MILLIS = 250;

    /**
     * How long a branch waits for an in-flight call, in milliseconds. Branches that arrive meanwhile are batched, which
     * is much cheaper for both sides than a call each. The limit keeps one slow branch from delaying the others.
     */
    static final long LINGER_MILLIS = 50;

    /** How many batches' worth of branches are scanned to fill one call when decisions or instances are interleaved. */
    private static final int MAX_SCAN = 4;

    final CallTarget callTarget;
    final InstanceSelector instanceSelector;
    private final DispatchSettings settings;
    private final CircuitBreakers circuitBreakers;
    private final TreeSet<PendingDelivery> waiting = new TreeSet<>(PendingDelivery.BY_DUE);
    private long blockedUntil;
    private int callsInFlight;
    private int branchesInFlight;
    private int branchCount;
    private boolean hasUnreachable;
    /** Whether the last call left due branches to other instances. Their calls complete that batch, so they do not linger. */
    private boolean split;

    TargetQueue(CallTarget callTarget, DispatchSettings settings, CircuitBreakers circuitBreakers, int start) {
        this.callTarget = callTarget;
        this.settings = settings;
        this.circuitBreakers = circuitBreakers;
        this.instanceSelector = new InstanceSelector(callTarget, start);
    }

    /**
     * The queue's work for now. At most one of the first two components is set.
     *
     * @param withoutAddress due branches that this queue cannot deliver. A single-instance queue also returns them
     *     while its instance is unreachable, because other instances can be tried
     */
    record DueWork(@Nullable DeliveryCall call, List<PendingDelivery> withoutAddress, List<PendingDelivery> obsolete) {}

    /** Removes the branches for the next call from the queue, if a call may start. */
    DueWork next(long now, CoordinatorState state) {
        List<PendingDelivery> obsolete = new ArrayList<>();
        if (wakeAt(now) > now) {
            return new DueWork(null, List.of(), obsolete);
        }
        String address = selectAddress(waiting.first(), state, now);
        if (address == null) {
            blockedUntil = now + RECHECK_MILLIS;
            return new DueWork(null, takeDue(now), obsolete);
        }
        if (!circuitBreakers.tryAcquire(callTarget)) {
            blockedUntil = now + RECHECK_MILLIS;
            return new DueWork(null, callTarget.instance() == null ? List.of() : takeDue(now), obsolete);
        }
        List<Delivery> batch = takeBatch(address, now, state, obsolete);
        if (batch.isEmpty()) {
            circuitBreakers.release(callTarget);
            return new DueWork(null, List.of(), obsolete);
        }
        callsInFlight++;
        branchesInFlight += batch.size();
        return new DueWork(new DeliveryCall(callTarget, address, batch), List.of(), obsolete);
    }

    private @Nullable String selectAddress(PendingDelivery first, CoordinatorState state, long now) {
        String preparer = preparerOf(first, state, now);
        if (preparer != null && !first.failureReported) {
            return preparer;
        }
        String address = instanceSelector.next(state, now);
        // The first attempt was no turn of the rotation, which could therefore repeat it.
        return first.failures == 1 && preparer != null && preparer.equals(address)
                ? instanceSelector.next(state, now)
                : address;
    }

    /** Returns the address of the instance that prepared a committed branch, or null if it is unknown or unavailable. */
    private @Nullable String preparerOf(PendingDelivery pendingDelivery, CoordinatorState state, long now) {
        if (!callTarget.isParticipant()
                || isProbing()
                || !(state.table().find(pendingDelivery.key.transaction()) instanceof Committing committing)) {
            return null;
        }
        Branch branch = committing.branches().find(pendingDelivery.key.branch());
        String instance = branch == null ? null : branch.instance();
        return instance == null ? null : instanceSelector.addressOf(instance, state, now);
    }

    private boolean belongsElsewhere(
            PendingDelivery pendingDelivery, String address, CoordinatorState state, long now) {
        String preparer = pendingDelivery.failureReported ? null : preparerOf(pendingDelivery, state, now);
        return preparer != null && !preparer.equals(address);
    }

    /** Returns when {@link #next} may have work, not considering calls that end earlier. */
    long wakeAt(long now) {
        if (waiting.isEmpty() || callsInFlight >= settings.maxConcurrentCalls()) {
            return Long.MAX_VALUE;
        }
        if (isProbing()) {
            return Math.max(Math.min(now, waiting.first().dueAt), blockedUntil);
        }
        // While each branch can have a call of its own, waiting would only keep its rows locked.
        boolean needsBatch = branchesInFlight + waiting.size() > settings.maxConcurrentCalls();
        boolean mayLinger = !split && callsInFlight > 0 && needsBatch && waiting.size() < settings.maxBatch();
        return Math.max(waiting.first().dueAt + (mayLinger ? LINGER_MILLIS : 0), blockedUntil);
    }

    /**
     * Whether the target is unreachable. It is then probed with a few branches, more often than their own back-off
     * allows.
     */
    private boolean isProbing() {
        return circuitBreakers.stateOf(callTarget) != CircuitState.CLOSED;
    }

    private List<PendingDelivery> takeDue(long now) {
        List<PendingDelivery> due = new ArrayList<>();
        while (!waiting.isEmpty() && waiting.first().dueAt <= now && due.size() < DeliveryPlan.MAX_BLOCKED_REPORTS) {
            due.add(waiting.removeFirst());
        }
        return due;
    }

    private List<Delivery> takeBatch(String address, long now, CoordinatorState state, List<PendingDelivery> obsolete) {
        boolean probing = isProbing();
        int limit = probing ? Math.min(PROBE_BATCH_SIZE, settings.maxBatch()) : settings.maxBatch();
        List<Delivery> batch = new ArrayList<>();
        List<PendingDelivery> taken = new ArrayList<>();
        Decision decision = null;
        int scanned = 0;
        split = false;
        for (PendingDelivery pendingDelivery : waiting) {
            boolean full = batch.size() == limit || scanned++ == limit * MAX_SCAN;
            if (full || (!probing && pendingDelivery.dueAt > now)) {
                break;
            }
            Delivery delivery = find(state, pendingDelivery.key);
            if (delivery == null) {
                obsolete.add(pendingDelivery);
            } else if (belongsElsewhere(pendingDelivery, address, state, now)) {
                split = true;
            } else if (decision == null || decision == delivery.decision()) {
                decision = delivery.decision();
                batch.add(delivery);
                taken.add(pendingDelivery);
            }
        }
        obsolete.forEach(waiting::remove);
        taken.forEach(pendingDelivery -> {
            waiting.remove(pendingDelivery);
            pendingDelivery.stage = PendingDelivery.Stage.CALLED;
        });
        return batch;
    }

    /** Looks up the branch's delivery in the state. Nothing else can be sent (R1). */
    private static @Nullable Delivery find(CoordinatorState state, BranchKey key) {
        Undelivered undelivered = Undelivered.partOf(state.table().find(key.transaction()));
        if (undelivered != null) {
            for (Delivery delivery : undelivered.deliveries()) {
                if (delivery.branch().equals(key.branch())) {
                    return delivery;
                }
            }
        }
        return null;
    }

    void add(PendingDelivery pendingDelivery) {
        branchCount++;
        waiting.add(pendingDelivery);
    }

    void remove(PendingDelivery pendingDelivery) {
        branchCount--;
        waiting.remove(pendingDelivery);
    }

    boolean isEmpty() {
        return branchCount == 0 && callsInFlight == 0;
    }

    void onCallCompleted(DeliveryCall call) {
        branchesInFlight -= call.deliveries().size();
        callsInFlight--;
        if (!isProbing()) {
            blockedUntil = 0;
        }
    }

    /** Queues the branch again, or reschedules it. */
    void scheduleAt(PendingDelivery pendingDelivery, long dueAt) {
        waiting.remove(pendingDelivery);
        pendingDelivery.stage = PendingDelivery.Stage.WAITING;
        pendingDelivery.dueAt = dueAt;
        waiting.add(pendingDelivery);
    }

    /** Makes the branches that failed as unreachable due now, because the target has responded. */
    void onReachable(long now) {
        if (!hasUnreachable) {
            return;
        }
        hasUnreachable = false;
        waiting.stream()
                .filter(pendingDelivery -> pendingDelivery.unreachable)
                .toList()
                .forEach(pendingDelivery -> {
                    pendingDelivery.unreachable = false;
                    scheduleAt(pendingDelivery, Math.min(pendingDelivery.dueAt, now));
                });
    }

    void markUnreachable(PendingDelivery pendingDelivery) {
        pendingDelivery.unreachable = true;
        hasUnreachable = true;
    }

    /** Releases the circuit breaker permits of the in-flight calls, whose results will not be reported. */
    void abandon() {
        for (; callsInFlight > 0; callsInFlight--) {
            circuitBreakers.release(callTarget);
        }
    }

    /** Makes all waiting branches due. */
    void retryAllNow(long now) {
        blockedUntil = 0;
        // Reinsert only the branches that are not due. Re-sorting a million due ones would block all delivery for
        // seconds.
        waiting.stream()
                .filter(pendingDelivery -> pendingDelivery.dueAt > now)
                .toList()
                .forEach(pendingDelivery -> scheduleAt(pendingDelivery, now));
    }

    void allowProbe() {
        circuitBreakers.allowProbe(callTarget);
        blockedUntil = 0;
    }
}
