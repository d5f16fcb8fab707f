package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Outage;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the delivery of decisions during one leadership term. It takes the time (milliseconds since the epoch),
 * randomness and the applied state, and deterministically returns calls and commands. Pure except for its own fields:
 * no threads, clock or I/O. Not thread-safe.
 *
 * <p>It stores only branch keys, and reads a call's content from the state when the call starts. It therefore cannot
 * send a decision that is not applied (R1), or one that the branch has acknowledged.
 */
final class DeliveryPlan {

    /**
     * How many times an abort is sent to the instance that may hold the branch open, before another instance is tried.
     */
    static final int MAX_ATTEMPTS_AT_HOLDER = 5;

    /**
     * How many waiting branches have their reason reported to the log in one step; the rest follow later. There may be
     * a hundred thousand, and the reports share the log's queue with client requests.
     */
    static final int MAX_BLOCKED_REPORTS = 1_000;

    private final DispatchSettings settings;
    private final CircuitBreakers circuitBreakers;
    private final RandomGenerator random;
    private final BackOff backOff;

    /**
     * The back-off while a target is unreachable, which never exceeds the pause of an open circuit. The circuit may be
     * closed although a branch has failed often: a new leader inherits the attempts, but no circuits.
     */
    private final BackOff probeBackOff;

    private final ReachabilityTracker reachability;
    private final TreeMap<BranchKey, PendingDelivery> branches = new TreeMap<>();
    private final TreeMap<CallTarget, TargetQueue> queues = new TreeMap<>();
    private final WakeUpSchedule schedule = new WakeUpSchedule();

    /**
     * Branches that became due while their participant was already unreachable, and whose reason is not in the log yet.
     */
    private final List<PendingDelivery> blockedByCircuit = new ArrayList<>();

    DeliveryPlan(DispatchSettings settings, CircuitBreakers circuitBreakers, RandomGenerator random) {
        this.settings = settings;
        this.circuitBreakers = circuitBreakers;
        this.random = random;
        this.backOff = new BackOff(settings.firstBackOff(), settings.maxBackOff(), random);
        this.probeBackOff = new BackOff(
                settings.firstBackOff(),
                Collections.min(
                        List.of(settings.maxBackOff(), settings.circuit().maxWait())),
                random);
        this.reachability = new ReachabilityTracker(circuitBreakers);
    }

    /** The calls to start and the commands to submit now. */
    record Work(List<DeliveryCall> calls, List<Report> reports) {}

    /**
     * A command to submit.
     *
     * @param awaited the branch for which {@link #onRecorded} or {@link #onNotRecorded} must be called; null if the plan
     *     does not need the result
     */
    record Report(Command command, @Nullable BranchKey awaited) {}

    /** Makes a branch due because its decision was applied. Idempotent. */
    void deliver(Delivery delivery, long now) {
        PendingDelivery existing = branches.get(DeliveryCall.key(delivery));
        if (existing == null) {
            PendingDelivery added = enqueue(delivery, now);
            CallTarget callTarget = added.queue.callTarget;
            if (callTarget.isParticipant() && circuitBreakers.stateOf(callTarget) == CircuitState.OPEN) {
                blockedByCircuit.add(added);
            }
        } else if (existing.stage == PendingDelivery.Stage.REPORTED) {
            existing.redeliveryRequested = true;
        }
    }

    /**
     * Makes a branch from a large inherited backlog due, unless it is already scheduled. Its wait behind an open
     * circuit is not reported to the log: a million such reports would displace commits, and the log already has the
     * participant's outage.
     */
    void deliverBacklog(Delivery delivery, long now) {
        if (!branches.containsKey(DeliveryCall.key(delivery))) {
            enqueue(delivery, now);
        }
    }

    /** Makes a branch due immediately, at an operator's request. */
    void deliverNow(Delivery delivery, long now) {
        deliver(delivery, now);
        PendingDelivery pendingDelivery = branches.get(DeliveryCall.key(delivery));
        if (pendingDelivery != null) {
            pendingDelivery.failures = 0;
            pendingDelivery.queue.allowProbe();
            if (pendingDelivery.stage == PendingDelivery.Stage.WAITING) {
                pendingDelivery.queue.scheduleAt(pendingDelivery, Math.min(pendingDelivery.dueAt, now));
            }
            reschedule(pendingDelivery.queue, now);
        }
    }

    /**
     * Closes a participant's circuit and makes all of its deliveries due, because an instance came up at this address. A
     * probe would not do: it could go to a dead instance that still has its lease, or be waiting for one already.
     */
    void onInstanceUp(ParticipantName participant, String address, long now) {
        CallTarget callTarget = new CallTarget(participant, null);
        circuitBreakers.reset(callTarget);
        TargetQueue queue = queues.get(callTarget);
        if (queue != null) {
            queue.instanceSelector.recordSuccess(address);
            // This includes the branches in flight, whose call to a dead instance is about to fail.
            for (PendingDelivery pendingDelivery : branches.values()) {
                if (pendingDelivery.queue == queue) {
                    pendingDelivery.failures = 0;
                }
            }
            queue.retryAllNow(now);
            reschedule(queue, now);
        }
    }

    /** Drops the deliveries of a transaction that needs no more. */
    void forget(TransactionId transaction) {
        for (Map.Entry<BranchKey, PendingDelivery> next = firstOf(transaction);
                next != null;
                next = firstOf(transaction)) {
            remove(next.getValue());
        }
    }

    private Map.@Nullable Entry<BranchKey, PendingDelivery> firstOf(TransactionId transaction) {
        Map.Entry<BranchKey, PendingDelivery> next = branches.ceilingEntry(new BranchKey(transaction, MIN_BRANCH_ID));
        return next != null && next.getKey().transaction().equals(transaction) ? next : null;
    }

    private static final BranchId MIN_BRANCH_ID = new BranchId("0");

    /** Returns the calls that may start now. Each must be followed by {@link #onCallCompleted}. */
    Work next(long now, CoordinatorState state) {
        List<DeliveryCall> calls = new ArrayList<>();
        List<Report> reports = new ArrayList<>();
        reportBlocked(state, now, reports);
        for (CallTarget due = schedule.due(now); due != null; due = schedule.due(now)) {
            TargetQueue queue = queues.get(due);
            if (queue == null) {
                throw new IllegalStateException("a queue is scheduled and does not exist");
            }
            TargetQueue.DueWork dueWork = queue.next(now, state);
            if (dueWork.call() != null) {
                calls.add(dueWork.call());
            }
            for (PendingDelivery pendingDelivery : dueWork.withoutAddress()) {
                if (queue.callTarget.instance() == null) {
                    waitForInstance(pendingDelivery, now, reports);
                } else {
                    moveToAnyInstance(pendingDelivery, now);
                }
            }
            dueWork.obsolete().forEach(this::remove);
            reschedule(queue, now);
        }
        reachability.drainChanges(state).forEach(change -> reports.add(new Report(change, null)));
        return new Work(calls, reports);
    }

    /** Reports the branches that an open circuit holds back, to distinguish them from those that are merely queued. */
    private void reportBlocked(CoordinatorState state, long now, List<Report> reports) {
        List<PendingDelivery> batch =
                blockedByCircuit.subList(0, Math.min(blockedByCircuit.size(), MAX_BLOCKED_REPORTS));
        for (PendingDelivery pendingDelivery : batch) {
            if (pendingDelivery.stage == PendingDelivery.Stage.WAITING
                    && !pendingDelivery.failureReported
                    && branches.get(pendingDelivery.key) == pendingDelivery) {
                Outage outage = state.directory().outageOf(pendingDelivery.queue.callTarget.participant());
                String cause = outage == null ? "" : ": " + outage.error();
                reports.add(recordFailure(
                        pendingDelivery, "not called yet, the participant is unreachable" + cause, probeBackOff, now));
            }
        }
        batch.clear();
    }

    /** Returns the latest time at which to call {@link #next} again, in milliseconds since the epoch. */
    long wakeAt() {
        return schedule.nextDueAt();
    }

    /** Returns the number of branches not yet known to have executed their decision. */
    int size() {
        return branches.size();
    }

    /**
     * Records the result of a call.
     *
     * @return the commands to submit
     */
    List<Report> onCallCompleted(DeliveryCall deliveryCall, CallResult result, long now) {
        circuitBreakers.recordResult(deliveryCall.target(), result);
        boolean called = !(result instanceof CallResult.NotCalled);
        if (called && deliveryCall.target().isParticipant()) {
            reachability.record(deliveryCall.target().participant(), result.unreachableReason());
        }
        List<Report> reports = new ArrayList<>();
        Map<BranchKey, DeliveryResult> responses = DeliveryResult.of(deliveryCall, result);
        for (BranchKey key : deliveryCall.branches()) {
            PendingDelivery pendingDelivery = branches.get(key);
            DeliveryResult response = responses.get(key);
            if (pendingDelivery != null && response != null && pendingDelivery.stage == PendingDelivery.Stage.CALLED) {
                reports.add(applyResult(pendingDelivery, response, now));
            }
        }
        TargetQueue queue = queues.get(deliveryCall.target());
        if (queue != null) {
            if (result.unreachableReason() == null) {
                queue.instanceSelector.recordSuccess(deliveryCall.address());
                queue.onReachable(now);
            } else if (called) {
                queue.instanceSelector.recordFailure(deliveryCall.address(), now);
                skipInstance(deliveryCall, now);
            }
            queue.onCallCompleted(deliveryCall);
            reschedule(queue, now);
        }
        return reports;
    }

    /** After a call to one specific instance fails, also skips that instance in the queue for any instance. */
    private void skipInstance(DeliveryCall deliveryCall, long now) {
        TargetQueue anyInstanceQueue = deliveryCall.target().instance() == null
                ? null
                : queues.get(deliveryCall.target().anyInstance());
        if (anyInstanceQueue != null) {
            anyInstanceQueue.instanceSelector.recordFailure(deliveryCall.address(), now);
        }
    }

    private Report applyResult(PendingDelivery pendingDelivery, DeliveryResult response, long now) {
        BranchKey key = pendingDelivery.key;
        return switch (response) {
            case DeliveryResult.Done done -> {
                pendingDelivery.stage = PendingDelivery.Stage.REPORTED;
                pendingDelivery.executed = true;
                yield new Report(new Command.Acknowledge(key.transaction(), key.branch()), key);
            }
            case DeliveryResult.Hazard hazard -> {
                pendingDelivery.stage = PendingDelivery.Stage.REPORTED;
                yield new Report(new Command.ReportHazard(key.transaction(), key.branch(), hazard.detail()), key);
            }
            case DeliveryResult.Failed failed -> {
                if (failed.unreachable()) {
                    pendingDelivery.queue.markUnreachable(pendingDelivery);
                }
                boolean failOver = pendingDelivery.queue.callTarget.instance() != null
                        && (failed.unreachable() || pendingDelivery.failures + 1 >= MAX_ATTEMPTS_AT_HOLDER);
                Report report = recordFailure(
                        pendingDelivery, failed.reason(), failed.unreachable() ? probeBackOff : backOff, now);
                if (failOver) {
                    moveToAnyInstance(pendingDelivery, now);
                }
                yield report;
            }
        };
    }

    /**
     * Moves a branch to the queue for any instance, because the instance that may hold it open is unreachable or makes
     * no progress. Another instance writes the tombstone that makes a late PREPARE fail, and the held branch times out.
     */
    private void moveToAnyInstance(PendingDelivery pendingDelivery, long now) {
        dequeue(pendingDelivery);
        pendingDelivery.queue = queueFor(pendingDelivery.queue.callTarget.anyInstance());
        pendingDelivery.stage = PendingDelivery.Stage.WAITING;
        pendingDelivery.unreachable = false;
        pendingDelivery.dueAt = now;
        pendingDelivery.queue.add(pendingDelivery);
        reschedule(pendingDelivery.queue, now);
    }

    private Report recordFailure(PendingDelivery pendingDelivery, String reason, BackOff delays, long now) {
        long next = now + delays.delayMillis(++pendingDelivery.failures);
        pendingDelivery.failureReported = true;
        pendingDelivery.queue.scheduleAt(pendingDelivery, next);
        LogTime nextAttemptAt = new LogTime(Math.max(0, next));
        return new Report(
                new Command.ReportFailure(
                        pendingDelivery.key.transaction(), pendingDelivery.key.branch(), reason, nextAttemptAt),
                null);
    }

    /**
     * Handles a branch without an address: reports that once, so that operators see why nothing happens, and then
     * waits.
     */
    private void waitForInstance(PendingDelivery pendingDelivery, long now, List<Report> reports) {
        if (pendingDelivery.failureReported) {
            pendingDelivery.queue.scheduleAt(pendingDelivery, now + backOff.delayMillis(++pendingDelivery.failures));
        } else {
            reports.add(recordFailure(pendingDelivery, "no instance of this participant is registered", backOff, now));
        }
    }

    /** Whether every branch has executed the decision, even if the log does not record that yet. */
    boolean isExecuted(Committing transaction) {
        for (Branch branch : transaction.branches().all()) {
            if (branch.isOpen()) {
                PendingDelivery pendingDelivery = branches.get(new BranchKey(transaction.id(), branch.id()));
                if (pendingDelivery == null || !pendingDelivery.executed) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Records that the acknowledgement or the hazard is in the log. */
    void onRecorded(BranchKey key, long now) {
        PendingDelivery pendingDelivery = branches.get(key);
        if (pendingDelivery == null || pendingDelivery.stage != PendingDelivery.Stage.REPORTED) {
            return;
        }
        if (pendingDelivery.redeliveryRequested) {
            pendingDelivery.redeliveryRequested = false;
            pendingDelivery.queue.scheduleAt(pendingDelivery, now);
            reschedule(pendingDelivery.queue, now);
        } else {
            remove(pendingDelivery);
        }
    }

    /** Schedules a redelivery because the report may not be in the log. A repeated delivery is harmless (S12). */
    void onNotRecorded(BranchKey key, long now) {
        PendingDelivery pendingDelivery = branches.get(key);
        if (pendingDelivery != null && pendingDelivery.stage == PendingDelivery.Stage.REPORTED) {
            pendingDelivery.queue.scheduleAt(pendingDelivery, now + backOff.delayMillis(++pendingDelivery.failures));
            reschedule(pendingDelivery.queue, now);
        }
    }

    /**
     * Schedules a redelivery for every report in flight, because it is no longer known which of them are in the log.
     */
    void retryUnconfirmed(long now) {
        branches.values().stream()
                .filter(pendingDelivery -> pendingDelivery.stage == PendingDelivery.Stage.REPORTED)
                .toList()
                .forEach(pendingDelivery -> onNotRecorded(pendingDelivery.key, now));
    }

    /** Abandons the plan. The results of its in-flight calls will not be reported to it. */
    void abandon() {
        queues.values().forEach(TargetQueue::abandon);
    }

    private PendingDelivery enqueue(Delivery delivery, long now) {
        String holder = delivery.attempts() < MAX_ATTEMPTS_AT_HOLDER ? delivery.holder() : null;
        TargetQueue queue = queueFor(new CallTarget(delivery.participant(), delivery.callback(), holder));
        PendingDelivery pendingDelivery =
                new PendingDelivery(DeliveryCall.key(delivery), queue, delivery.attempts(), now);
        branches.put(pendingDelivery.key, pendingDelivery);
        queue.add(pendingDelivery);
        reschedule(queue, now);
        return pendingDelivery;
    }

    private TargetQueue queueFor(CallTarget callTarget) {
        return queues.computeIfAbsent(
                callTarget, key -> new TargetQueue(key, settings, circuitBreakers, random.nextInt(Integer.MAX_VALUE)));
    }

    private void remove(PendingDelivery pendingDelivery) {
        branches.remove(pendingDelivery.key);
        dequeue(pendingDelivery);
    }

    private void dequeue(PendingDelivery pendingDelivery) {
        pendingDelivery.queue.remove(pendingDelivery);
        if (pendingDelivery.queue.isEmpty()) {
            drop(pendingDelivery.queue);
        }
    }

    private void drop(TargetQueue queue) {
        schedule.remove(queue.callTarget);
        queues.remove(queue.callTarget, queue);
    }

    private void reschedule(TargetQueue queue, long now) {
        if (queues.get(queue.callTarget) != queue) {
            return;
        }
        if (queue.isEmpty()) {
            drop(queue);
        } else {
            schedule.put(queue.callTarget, queue.wakeAt(now));
        }
    }
}
