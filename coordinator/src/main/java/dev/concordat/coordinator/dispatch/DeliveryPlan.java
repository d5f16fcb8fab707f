package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.Circuit;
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
    static final int MOST_AT_HOLDER = 5;

    /**
     * How many waiting branches have their reason reported to the log in one step; the rest follow later. There may be
     * a hundred thousand, and the reports share the log's queue with client requests.
     */
    static final int MOST_EXPLAINED = 1_000;

    private final DispatchSettings settings;
    private final Circuits circuits;
    private final RandomGenerator random;
    private final BackOff backOff;
    private final ReachChanges reach;
    private final TreeMap<BranchKey, Pending> branches = new TreeMap<>();
    private final TreeMap<Target, TargetQueue> queues = new TreeMap<>();
    private final WakeOrder order = new WakeOrder();

    /**
     * Branches that became due while their participant was already unreachable, and whose reason is not in the log yet.
     */
    private final List<Pending> heldBack = new ArrayList<>();

    DeliveryPlan(DispatchSettings settings, Circuits circuits, RandomGenerator random) {
        this.settings = settings;
        this.circuits = circuits;
        this.random = random;
        this.backOff = new BackOff(settings.firstBackOff(), settings.maxBackOff(), random);
        this.reach = new ReachChanges(circuits);
    }

    /** The calls to start and the commands to submit now. */
    record Work(List<Call> calls, List<Report> reports) {}

    /**
     * A command to submit.
     *
     * @param awaited the branch for which {@link #recorded} or {@link #notRecorded} must be called; null if the plan
     *     does not need the result
     */
    record Report(Command command, @Nullable BranchKey awaited) {}

    /** Makes a branch due because its decision was applied. Idempotent. */
    void deliver(Delivery delivery, long now) {
        Pending known = branches.get(Call.key(delivery));
        if (known == null) {
            Pending joined = join(delivery, now);
            Target target = joined.queue.target;
            if (target.isParticipant() && circuits.of(target) == Circuit.OPEN) {
                heldBack.add(joined);
            }
        } else if (known.stage == Pending.Stage.REPORTED) {
            known.askedAgain = true;
        }
    }

    /**
     * Makes a branch from a large inherited backlog due, unless it is already scheduled. Its wait behind an open
     * circuit is not reported to the log: a million such reports would displace commits, and the log already has the
     * participant's outage.
     */
    void deliverOld(Delivery delivery, long now) {
        if (!branches.containsKey(Call.key(delivery))) {
            join(delivery, now);
        }
    }

    /** Makes a branch due immediately, at an operator's request. */
    void deliverNow(Delivery delivery, long now) {
        deliver(delivery, now);
        Pending pending = branches.get(Call.key(delivery));
        if (pending != null) {
            pending.failures = 0;
            pending.queue.lookAgain();
            if (pending.stage == Pending.Stage.WAITING) {
                pending.queue.waitUntil(pending, Math.min(pending.dueAt, now));
            }
            reschedule(pending.queue, now);
        }
    }

    /** Makes all of a participant's deliveries due, because one of its instances came up. */
    void instanceUp(ParticipantName participant, long now) {
        TargetQueue queue = queues.get(new Target(participant, null));
        if (queue != null) {
            queue.tryNow(now);
            reschedule(queue, now);
        }
    }

    /** Drops the deliveries of a transaction that needs no more. */
    void forget(TransactionId transaction) {
        for (Map.Entry<BranchKey, Pending> next = firstOf(transaction); next != null; next = firstOf(transaction)) {
            remove(next.getValue());
        }
    }

    private Map.@Nullable Entry<BranchKey, Pending> firstOf(TransactionId transaction) {
        Map.Entry<BranchKey, Pending> next = branches.ceilingEntry(new BranchKey(transaction, LEAST));
        return next != null && next.getKey().transaction().equals(transaction) ? next : null;
    }

    private static final BranchId LEAST = new BranchId("0");

    /** Returns the calls that may start now. Each must be followed by {@link #ended}. */
    Work next(long now, CoordinatorState state) {
        List<Call> calls = new ArrayList<>();
        List<Report> reports = new ArrayList<>();
        explain(state, now, reports);
        for (Target due = order.due(now); due != null; due = order.due(now)) {
            TargetQueue queue = queues.get(due);
            if (queue == null) {
                throw new IllegalStateException("a queue is scheduled and does not exist");
            }
            TargetQueue.Turn turn = queue.next(now, state);
            if (turn.call() != null) {
                calls.add(turn.call());
            }
            for (Pending pending : turn.withoutAddress()) {
                if (queue.target.instance() == null) {
                    waitForInstance(pending, now, reports);
                } else {
                    moveToAnyInstance(pending, now);
                }
            }
            turn.obsolete().forEach(this::remove);
            reschedule(queue, now);
        }
        reach.changes(state).forEach(change -> reports.add(new Report(change, null)));
        return new Work(calls, reports);
    }

    /** Reports the branches that an open circuit holds back, to distinguish them from those that are merely queued. */
    private void explain(CoordinatorState state, long now, List<Report> reports) {
        List<Pending> first = heldBack.subList(0, Math.min(heldBack.size(), MOST_EXPLAINED));
        for (Pending pending : first) {
            if (pending.stage == Pending.Stage.WAITING
                    && !pending.failureKnown
                    && branches.get(pending.key) == pending) {
                Outage outage = state.directory().outageOf(pending.queue.target.participant());
                String cause = outage == null ? "" : ": " + outage.error();
                reports.add(failure(pending, "not called yet, the participant is out of reach" + cause, now));
            }
        }
        first.clear();
    }

    /** Returns the latest time at which to call {@link #next} again, in milliseconds since the epoch. */
    long wakeAt() {
        return order.first();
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
    List<Report> ended(Call call, CallResult result, long now) {
        circuits.delivered(call.target(), result);
        boolean called = !(result instanceof CallResult.NotCalled);
        if (called && call.target().isParticipant()) {
            reach.heard(call.target().participant(), result.whyNotReached());
        }
        List<Report> reports = new ArrayList<>();
        Map<BranchKey, DeliveryAnswer> answers = DeliveryAnswer.of(call, result);
        for (BranchKey key : call.branches()) {
            Pending pending = branches.get(key);
            DeliveryAnswer answer = answers.get(key);
            if (pending != null && answer != null && pending.stage == Pending.Stage.CALLED) {
                reports.add(take(pending, answer, now));
            }
        }
        TargetQueue queue = queues.get(call.target());
        if (queue != null) {
            boolean reached = result instanceof CallResult.Answered || result instanceof CallResult.Unusable;
            if (reached) {
                queue.rotation.worked(call.base());
                queue.backInReach(now);
            } else if (called) {
                queue.rotation.failed(call.base(), now);
                passOver(call, now);
            }
            queue.callEnded();
            reschedule(queue, now);
        }
        return reports;
    }

    /** After a call to one specific instance fails, also skips that instance in the queue for any instance. */
    private void passOver(Call call, long now) {
        TargetQueue any = call.target().instance() == null
                ? null
                : queues.get(call.target().anyInstance());
        if (any != null) {
            any.rotation.failed(call.base(), now);
        }
    }

    private Report take(Pending pending, DeliveryAnswer answer, long now) {
        BranchKey key = pending.key;
        return switch (answer) {
            case DeliveryAnswer.Done done -> {
                pending.stage = Pending.Stage.REPORTED;
                pending.carriedOut = true;
                yield new Report(new Command.Acknowledge(key.transaction(), key.branch()), key);
            }
            case DeliveryAnswer.Hazard hazard -> {
                pending.stage = Pending.Stage.REPORTED;
                yield new Report(new Command.ReportHazard(key.transaction(), key.branch(), hazard.detail()), key);
            }
            case DeliveryAnswer.Failed failed -> {
                if (failed.unreachable()) {
                    pending.queue.outOfReach(pending);
                }
                boolean othersAreAsked = pending.queue.target.instance() != null
                        && (failed.unreachable() || pending.failures + 1 >= MOST_AT_HOLDER);
                Report report = failure(pending, failed.why(), now);
                if (othersAreAsked) {
                    moveToAnyInstance(pending, now);
                }
                yield report;
            }
        };
    }

    /**
     * Moves a branch to the queue for any instance, because the instance that may hold it open is unreachable or makes
     * no progress. Another instance writes the tombstone that makes a late PREPARE fail, and the held branch times out.
     */
    private void moveToAnyInstance(Pending pending, long now) {
        TargetQueue before = pending.queue;
        before.leave(pending);
        if (before.isEmpty()) {
            drop(before);
        }
        pending.queue = queueTo(before.target.anyInstance());
        pending.stage = Pending.Stage.WAITING;
        pending.unreachable = false;
        pending.dueAt = now;
        pending.queue.join(pending);
        reschedule(pending.queue, now);
    }

    private Report failure(Pending pending, String why, long now) {
        long next = now + backOff.millisAfter(++pending.failures);
        pending.failureKnown = true;
        pending.queue.waitUntil(pending, next);
        LogTime nextAttemptAt = new LogTime(Math.max(0, next));
        return new Report(
                new Command.ReportFailure(pending.key.transaction(), pending.key.branch(), why, nextAttemptAt), null);
    }

    /**
     * Handles a branch without an address: reports that once, so that operators see why nothing happens, and then
     * waits.
     */
    private void waitForInstance(Pending pending, long now, List<Report> reports) {
        if (pending.failureKnown) {
            pending.queue.waitUntil(pending, now + backOff.millisAfter(++pending.failures));
        } else {
            reports.add(failure(pending, "no instance of this participant is registered", now));
        }
    }

    /** Whether every branch has executed the decision, even if the log does not record that yet. */
    boolean isCarriedOut(Committing transaction) {
        for (Branch branch : transaction.branches().all()) {
            if (branch.isOpen()) {
                Pending pending = branches.get(new BranchKey(transaction.id(), branch.id()));
                if (pending == null || !pending.carriedOut) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Records that the acknowledgement or the hazard is in the log. */
    void recorded(BranchKey key, long now) {
        Pending pending = branches.get(key);
        if (pending == null || pending.stage != Pending.Stage.REPORTED) {
            return;
        }
        if (pending.askedAgain) {
            pending.askedAgain = false;
            pending.queue.waitUntil(pending, now);
            reschedule(pending.queue, now);
        } else {
            remove(pending);
        }
    }

    /** Schedules a redelivery because the report may not be in the log. A repeated delivery is harmless (S12). */
    void notRecorded(BranchKey key, long now) {
        Pending pending = branches.get(key);
        if (pending != null && pending.stage == Pending.Stage.REPORTED) {
            pending.queue.waitUntil(pending, now + backOff.millisAfter(++pending.failures));
            reschedule(pending.queue, now);
        }
    }

    /**
     * Schedules a redelivery for every report in flight, because it is no longer known which of them are in the log.
     */
    void lostTrack(long now) {
        branches.values().stream()
                .filter(pending -> pending.stage == Pending.Stage.REPORTED)
                .toList()
                .forEach(pending -> notRecorded(pending.key, now));
    }

    /** Abandons the plan. The results of its in-flight calls will not be reported to it. */
    void abandon() {
        queues.values().forEach(TargetQueue::abandon);
    }

    private Pending join(Delivery delivery, long now) {
        String holder = delivery.attempts() < MOST_AT_HOLDER ? delivery.holder() : null;
        TargetQueue queue = queueTo(new Target(delivery.participant(), delivery.callback(), holder));
        Pending pending = new Pending(Call.key(delivery), queue, delivery.attempts(), now);
        branches.put(pending.key, pending);
        queue.join(pending);
        reschedule(queue, now);
        return pending;
    }

    private TargetQueue queueTo(Target target) {
        return queues.computeIfAbsent(
                target, missing -> new TargetQueue(missing, settings, circuits, random.nextInt(Integer.MAX_VALUE)));
    }

    private void remove(Pending pending) {
        branches.remove(pending.key);
        pending.queue.leave(pending);
        if (pending.queue.isEmpty()) {
            drop(pending.queue);
        }
    }

    private void drop(TargetQueue queue) {
        order.remove(queue.target);
        queues.remove(queue.target, queue);
    }

    private void reschedule(TargetQueue queue, long now) {
        if (queues.get(queue.target) != queue) {
            return;
        }
        if (queue.isEmpty()) {
            drop(queue);
        } else {
            order.put(queue.target, queue.wakeAt(now));
        }
    }
}
