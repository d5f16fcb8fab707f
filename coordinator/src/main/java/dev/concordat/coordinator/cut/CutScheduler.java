package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.cut.CutCall.Response;
import dev.concordat.coordinator.log.CommitGate;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.GateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Queues the requests for cuts and gates, and executes one {@link CutPlan} at a time. Deterministic; not thread-safe. */
final class CutScheduler {

    static final int MAX_WAITING = 512;

    /** After a pause the gate stays open nine times as long, so writers are paused for at most a tenth of the time. */
    private static final int OPEN_FACTOR = 9;

    /** How long a request waits for a failed check to pass. It covers the return of the polls after a leader change. */
    private static final long CHECK_TIMEOUT_MILLIS = 2_000;

    private static final long RECHECK_MILLIS = 10;
    private static final long EXPIRY_MILLIS = 100;

    private final CommitGate gate;
    private final CutEnvironment environment;
    private final OpenCuts openCuts = new OpenCuts();
    private final List<CutWaiter> queue = new ArrayList<>();
    private @Nullable Running running;
    private long nextCloseAt = Long.MIN_VALUE;

    private record Running(CutPlan plan, CutAttempt attempt) {}

    CutScheduler(CommitGate gate, CutEnvironment environment) {
        this.gate = gate;
        this.environment = environment;
    }

    /** Accepts a call, which gets exactly one response. A {@link #step} must follow. */
    void submit(CutCall call, Consumer<Response> respond, long now) {
        switch (call) {
            case CutCall.Queued queued -> enqueue(new CutWaiter(queued, now, respond, null));
            case CutCall.Report report ->
                respond.accept(accept(report.result(), now) ? Response.OK : Response.failed("The cut has ended."));
            case CutCall.OpenGate open -> validateGate(open, respond, now);
            case CutCall.Release release -> {
                openCuts.removeReader(release.reader());
                respond.accept(Response.OK);
            }
        }
    }

    private void enqueue(CutWaiter waiter) {
        if (queue.size() >= MAX_WAITING) {
            waiter.fail(MAX_WAITING + " readers are waiting for a cut: try again later.");
        } else {
            queue.add(waiter.hasGates() ? 0 : queue.size(), waiter);
        }
    }

    /** Returns whether the result's snapshots are needed. */
    private boolean accept(CutResult result, long now) {
        Running current = running;
        if (current == null || !(current.attempt() instanceof ExportAttempt attempt) || !attempt.expects(result)) {
            return openCuts.contains(result.id());
        }
        CutFailure failure = attempt.add(result);
        if (failure != null) {
            abandon(failure, now);
        } else if (attempt.isComplete() && current.plan().isExporting()) {
            current.plan().onExported();
        }
        return failure == null;
    }

    private void validateGate(CutCall.OpenGate call, Consumer<Response> respond, long now) {
        Running current = running;
        if (current == null
                || !(current.attempt() instanceof GateAttempt attempt)
                || !attempt.hasId(call.id())
                || !current.plan().isExporting()) {
            respond.accept(Response.failed("The gate of cluster '" + environment.cluster()
                    + "' timed out, or its leader changed: take a new cut."));
            return;
        }
        attempt.awaitValidation(respond);
        if (attempt.hasToken(call.token())) {
            current.plan().onExported();
        } else {
            abandon(
                    CutFailure.permanent("The gate was opened without validation: send the token that PUT returned."),
                    now);
        }
    }

    void onApplied(long index, List<Effect> effects) {
        if (running != null) {
            running.plan().onApplied(index, effects);
        }
    }

    /** Does what is due, and returns the milliseconds until the next step unless a call arrives. */
    long step(Observation node) {
        openCuts.releaseUnused(node.now());
        if (running != null) {
            return advance(running, node) ? 0 : 1;
        }
        if (node.leadingTerm() == Observation.NOT_LEADING) {
            take(waiter -> true).forEach(waiter -> waiter.fail(CutFailure.LEADER_CHANGED.reason()));
        }
        take(waiter -> waiter.isOverdue(node.now()))
                .forEach(
                        waiter -> waiter.fail(
                                "The request timed out behind other cuts, which may pause writers for only a tenth of the time: try again."));
        if (node.now() >= nextCloseAt && startNext(node)) {
            return 0;
        }
        if (!queue.isEmpty()) {
            return RECHECK_MILLIS;
        }
        return openCuts.size() > 0 ? EXPIRY_MILLIS : Long.MAX_VALUE;
    }

    private boolean startNext(Observation node) {
        Map<CutCall.Queued, CutCheck.Result> checked = new HashMap<>();
        for (CutWaiter waiter : List.copyOf(queue)) {
            switch (checked.computeIfAbsent(waiter.call(), call -> check(call, node))) {
                case CutScope scope -> {
                    running = new Running(new CutPlan(scope, node), createAttempt(waiter, scope));
                    gate.close(command -> scope.isAffectedBy(command, environment.applied()));
                    environment.releaseDelayedDeliveries();
                    return true;
                }
                case CutFailure failure -> onFailedCheck(waiter, failure, node.now());
            }
        }
        return false;
    }

    private void onFailedCheck(CutWaiter waiter, CutFailure failure, long now) {
        Long since = waiter.checkFailingSince();
        if (!failure.temporary()
                || waiter.isOverdue(now + EXPIRY_MILLIS)
                || (since != null && now - since >= CHECK_TIMEOUT_MILLIS)) {
            queue.remove(waiter);
            waiter.fail(failure.reason());
        } else if (since == null) {
            queue.set(queue.indexOf(waiter), waiter.withCheckFailingSince(now));
        }
    }

    private CutCheck.Result check(CutCall.Queued call, Observation node) {
        CutCheck.Result result = new CutCheck(node, environment::consentOf).check(call);
        return result instanceof CutScope scope && call instanceof CutCall.Take ? openCuts.checkLimit(scope) : result;
    }

    /** Only requests that arrived before the gate closes share a cut, so it has every commit that preceded them. */
    private CutAttempt createAttempt(CutWaiter first, CutScope scope) {
        queue.remove(first);
        return switch (first.call()) {
            case CutCall.CloseGate close ->
                new GateAttempt(
                        close.id(),
                        first,
                        new GateView(environment.cluster(), scope.participants(), environment.newId()));
            case CutCall.Take request -> {
                List<CutWaiter> readers = new ArrayList<>(List.of(first));
                readers.addAll(
                        take(waiter -> waiter.call() instanceof CutCall.Take other && request.canShareWith(other)));
                yield new ExportAttempt(request, readers, scope, environment, openCuts);
            }
        };
    }

    private List<CutWaiter> take(Predicate<CutWaiter> matching) {
        List<CutWaiter> taken = queue.stream().filter(matching).toList();
        queue.removeIf(matching);
        return taken;
    }

    /** Returns whether the plan made progress. */
    private boolean advance(Running current, Observation node) {
        switch (current.plan().next(node, gate.pauseMillis())) {
            case CutFailure failure -> abandon(failure, node.now());
            case CutPlan.Action.WAIT -> {
                return false;
            }
            case CutPlan.Action.DRAIN -> environment.releaseDelayedDeliveries();
            case CutPlan.Action.EXPORT -> current.attempt().export();
            case CutPlan.Action.CONFIRM -> {
                environment.read(current.plan()::onConfirmed);
                openGate(node.now());
            }
            case CutPlan.Action.SUCCEED -> {
                running = null;
                current.attempt().succeed(node.now());
            }
        }
        return true;
    }

    /** Opens the gate and ends the running attempt, if there is one. */
    void abandon(CutFailure failure, long now) {
        openGate(now);
        List<CutWaiter> waiters =
                running == null ? List.of() : running.attempt().abandon(failure.reason());
        running = null;
        for (CutWaiter waiter : waiters) {
            if (failure.temporary()
                    && !waiter.hasGates()
                    && !waiter.isOverdue(Math.max(now, nextCloseAt) + EXPIRY_MILLIS)) {
                queue.add(waiter.withCheckFailingSince(null));
            } else {
                waiter.fail(failure.reason());
            }
        }
    }

    private void openGate(long now) {
        long pause = gate.open();
        if (pause > 0) {
            nextCloseAt = now + OPEN_FACTOR * pause;
            environment.recordPause(pause);
        }
    }

    boolean isRunning() {
        return running != null;
    }

    int openCount() {
        return openCuts.size();
    }
}
