package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.Circuit;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Undelivered;
import dev.concordat.protocol.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Tracks one target's branches that await delivery, and its in-flight calls. */
final class TargetQueue {

    /** The maximum number of branches in a call that probes whether the target has recovered. */
    static final int PROBE = 8;

    /** How soon a blocked queue checks again, in milliseconds. */
    static final long RECHECK_MILLIS = 250;

    /**
     * How long a branch waits for an in-flight call, in milliseconds. Branches that arrive meanwhile are batched, which
     * is much cheaper for both sides than a call each. The limit keeps one slow branch from delaying the others.
     */
    static final long PATIENCE_MILLIS = 50;

    /** How many batches' worth of branches are scanned to fill one call when commits and aborts are interleaved. */
    private static final int MAX_SCAN = 4;

    final Target target;
    final Rotation rotation;
    private final DispatchSettings settings;
    private final Circuits circuits;
    private final TreeSet<Pending> waiting = new TreeSet<>(Pending.BY_DUE);
    private long blockedUntil;
    private int calls;
    private int members;
    private boolean someUnreachable;

    TargetQueue(Target target, DispatchSettings settings, Circuits circuits, int start) {
        this.target = target;
        this.settings = settings;
        this.circuits = circuits;
        this.rotation = new Rotation(target, start);
    }

    /**
     * The queue's work for now. At most one of the first two components is set.
     *
     * @param withoutAddress due branches that this queue cannot deliver. A single-instance queue also returns them
     *     while its instance is unreachable, because other instances can be tried
     */
    record Turn(@Nullable Call call, List<Pending> withoutAddress, List<Pending> obsolete) {}

    /** Removes the branches for the next call from the queue, if a call may start. */
    Turn next(long now, CoordinatorState state) {
        List<Pending> obsolete = new ArrayList<>();
        if (wakeAt(now) > now) {
            return new Turn(null, List.of(), obsolete);
        }
        String base = rotation.next(state, now);
        if (base == null) {
            blockedUntil = now + RECHECK_MILLIS;
            return new Turn(null, takeDue(now), obsolete);
        }
        if (!circuits.tryAcquire(target)) {
            blockedUntil = now + RECHECK_MILLIS;
            return new Turn(null, target.instance() == null ? List.of() : takeDue(now), obsolete);
        }
        List<Delivery> batch = pick(now, state, obsolete);
        if (batch.isEmpty()) {
            circuits.release(target);
            return new Turn(null, List.of(), obsolete);
        }
        calls++;
        return new Turn(new Call(target, base, batch), List.of(), obsolete);
    }

    /** Returns when {@link #next} may have work, not considering calls that end earlier. */
    long wakeAt(long now) {
        if (waiting.isEmpty() || calls >= settings.maxConcurrentCalls()) {
            return Long.MAX_VALUE;
        }
        if (isProbing()) {
            return Math.max(Math.min(now, waiting.first().dueAt), blockedUntil);
        }
        boolean mayGather = calls > 0 && waiting.size() < settings.maxBatch();
        return Math.max(waiting.first().dueAt + (mayGather ? PATIENCE_MILLIS : 0), blockedUntil);
    }

    /**
     * Whether the target is unreachable. It is then probed with a few branches, more often than their own back-off
     * allows.
     */
    private boolean isProbing() {
        return circuits.of(target) != Circuit.CLOSED;
    }

    private List<Pending> takeDue(long now) {
        List<Pending> due = new ArrayList<>();
        while (!waiting.isEmpty() && waiting.first().dueAt <= now && due.size() < DeliveryPlan.MOST_EXPLAINED) {
            due.add(waiting.removeFirst());
        }
        return due;
    }

    private List<Delivery> pick(long now, CoordinatorState state, List<Pending> obsolete) {
        boolean probing = isProbing();
        int limit = probing ? Math.min(PROBE, settings.maxBatch()) : settings.maxBatch();
        List<Delivery> batch = new ArrayList<>();
        List<Pending> taken = new ArrayList<>();
        Decision decision = null;
        int scanned = 0;
        for (Pending pending : waiting) {
            boolean enough = batch.size() == limit || scanned++ == limit * MAX_SCAN;
            if (enough || (!probing && pending.dueAt > now)) {
                break;
            }
            Delivery delivery = find(state, pending.key);
            if (delivery == null) {
                obsolete.add(pending);
            } else if (decision == null || decision == delivery.decision()) {
                decision = delivery.decision();
                batch.add(delivery);
                taken.add(pending);
            }
        }
        obsolete.forEach(waiting::remove);
        taken.forEach(pending -> {
            waiting.remove(pending);
            pending.stage = Pending.Stage.CALLED;
        });
        return batch;
    }

    /** Looks up the branch's delivery in the state. Nothing else can be sent (R1). */
    private static @Nullable Delivery find(CoordinatorState state, BranchKey key) {
        if (state.table().find(key.transaction()) instanceof Undelivered undelivered) {
            for (Delivery delivery : undelivered.deliveries()) {
                if (delivery.branch().equals(key.branch())) {
                    return delivery;
                }
            }
        }
        return null;
    }

    void join(Pending pending) {
        members++;
        waiting.add(pending);
    }

    void leave(Pending pending) {
        members--;
        waiting.remove(pending);
    }

    boolean isEmpty() {
        return members == 0 && calls == 0;
    }

    void callEnded() {
        calls--;
        if (!isProbing()) {
            blockedUntil = 0;
        }
    }

    /** Queues the branch again, or reschedules it. */
    void waitUntil(Pending pending, long dueAt) {
        waiting.remove(pending);
        pending.stage = Pending.Stage.WAITING;
        pending.dueAt = dueAt;
        waiting.add(pending);
    }

    /** Makes the branches that failed as unreachable due now, because the target has responded. */
    void backInReach(long now) {
        if (!someUnreachable) {
            return;
        }
        someUnreachable = false;
        waiting.stream().filter(pending -> pending.unreachable).toList().forEach(pending -> {
            pending.unreachable = false;
            waitUntil(pending, Math.min(pending.dueAt, now));
        });
    }

    void outOfReach(Pending pending) {
        pending.unreachable = true;
        someUnreachable = true;
    }

    /** Releases the circuit breaker permits of the in-flight calls, whose results will not be reported. */
    void abandon() {
        for (; calls > 0; calls--) {
            circuits.release(target);
        }
    }

    /** Makes all branches due and resets their back-off. */
    void tryNow(long now) {
        rotation.startAfresh();
        lookAgain();
        // Reinsert only the branches that are not due. Re-sorting a million due ones would block all delivery for
        // seconds.
        List<Pending> later = new ArrayList<>();
        for (Pending pending : waiting) {
            pending.failures = 0;
            if (pending.dueAt > now) {
                later.add(pending);
            }
        }
        later.forEach(pending -> waitUntil(pending, now));
    }

    void lookAgain() {
        circuits.lookAgain(target);
        blockedUntil = 0;
    }
}
