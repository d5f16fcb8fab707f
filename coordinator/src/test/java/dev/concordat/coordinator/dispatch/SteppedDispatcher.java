package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.runtime.DelayedDeliveries;
import dev.concordat.coordinator.runtime.Proposer;
import dev.concordat.coordinator.runtime.SteppedCoordinator.Schedule;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** An event-driven equivalent of the threaded {@link Dispatcher}, which uses the same term and plan. */
public final class SteppedDispatcher implements AppliedListener {

    /** The transport to participants, which responds later or never. */
    public interface Transport {
        void post(String baseUrl, List<Delivery> deliveries, Consumer<CallResult> then);
    }

    /** The faults that a mutant injects here. */
    public interface InjectedBugs {
        boolean dropsOutstandingDeliveries();

        boolean treatsTimeoutAsDone();

        boolean treatsRetryAsDone();

        boolean treatsHazardAsDone();

        boolean neverReports();

        boolean sendsAbortToAnyInstance();
    }

    private final DispatchSettings settings;
    private final SteppedCircuits circuits;
    private final RandomGenerator random;
    private final Proposer proposer;
    private final Transport transport;
    private final Schedule schedule;
    private final BooleanSupplier losesTrack;
    private final InjectedBugs injectedBugs;
    private final DelayedDeliveries delayed = new DelayedDeliveries();
    private final List<List<Effect>> events = new ArrayList<>();
    private CoordinatorState latest = CoordinatorState.empty();
    private @Nullable DeliveryTerm term;
    private boolean missed;
    private boolean stepping;
    private long wakeAt = Long.MAX_VALUE;

    /**
     * Creates a dispatcher.
     *
     * @param losesTrack whether the next event overflows the queue
     */
    public SteppedDispatcher(
            DispatchSettings settings,
            SteppedCircuits circuits,
            RandomGenerator random,
            Proposer proposer,
            Transport transport,
            Schedule schedule,
            BooleanSupplier losesTrack,
            InjectedBugs injectedBugs) {
        this.settings = settings;
        this.circuits = circuits;
        this.random = random;
        this.proposer = proposer;
        this.transport = transport;
        this.schedule = schedule;
        this.losesTrack = losesTrack;
        this.injectedBugs = injectedBugs;
        delayed.setListener(this::scheduleStep);
    }

    public DelayedDeliveries delayed() {
        return delayed;
    }

    /** Returns whether no delivery, report or timer is pending. */
    public boolean isIdle() {
        return term == null
                || (events.isEmpty()
                        && !missed
                        && term.size() == 0
                        && Math.min(term.wakeAt(), delayed.dueAt()) == Long.MAX_VALUE);
    }

    private Effect mutate(Effect effect) {
        if (!(effect instanceof Effect.Deliver deliver) || !injectedBugs.sendsAbortToAnyInstance()) {
            return effect;
        }
        Delivery it = deliver.delivery();
        return new Effect.Deliver(new Delivery(
                it.transaction(),
                it.branch(),
                it.participant(),
                it.callback(),
                null,
                it.decision(),
                it.attempts(),
                null,
                false));
    }

    private long now() {
        return schedule.nanos() / 1_000_000;
    }

    @Override
    public void onApplied(List<Effect> effects, CoordinatorState after) {
        latest = after;
        if (term != null && !effects.isEmpty()) {
            if (losesTrack.getAsBoolean()) {
                missed = true;
            } else {
                events.add(delayed.hold(effects, after, now()).stream()
                        .map(this::mutate)
                        .toList());
            }
            scheduleStep();
        }
    }

    @Override
    public void onLeaderReady(CoordinatorState state) {
        latest = state;
        drop();
        CoordinatorState from = injectedBugs.dropsOutstandingDeliveries() ? CoordinatorState.empty() : state;
        term = new DeliveryTerm(new DeliveryPlan(settings, circuits.circuitBreakers, random), from, now());
        scheduleStep();
    }

    @Override
    public void onNotLeader() {
        drop();
    }

    private void drop() {
        delayed.clear();
        events.clear();
        if (term != null) {
            term.abandon();
            term = null;
        }
    }

    private void scheduleStep() {
        if (!stepping) {
            stepping = true;
            schedule.after(1, this::step);
        }
    }

    private void step() {
        stepping = false;
        DeliveryTerm current = term;
        if (current == null) {
            return;
        }
        long now = now();
        events.forEach(effects -> current.onApplied(effects, now));
        events.clear();
        current.onApplied(delayed.takeDue(now), now);
        if (missed) {
            missed = false;
            current.reload(latest, now);
        }
        DeliveryPlan.Work work = current.next(now, latest);
        work.reports().forEach(report -> submit(current, report));
        work.calls().forEach(deliveryCall -> begin(current, deliveryCall));
        wake(Math.min(current.wakeAt(), delayed.dueAt()));
    }

    private void wake(long at) {
        if (at != Long.MAX_VALUE && (at < wakeAt || wakeAt <= now())) {
            wakeAt = at;
            schedule.after(Math.max(1, at - now()), () -> {
                wakeAt = Long.MAX_VALUE;
                scheduleStep();
            });
        }
    }

    private void submit(DeliveryTerm of, DeliveryPlan.Report report) {
        if (injectedBugs.neverReports()) {
            return;
        }
        var unused = proposer.submit(report.command()).whenComplete((reply, failure) -> {
            BranchKey awaited = report.awaited();
            if (awaited != null) {
                schedule.after(0, () -> {
                    if (term == of) {
                        of.onSubmitted(awaited, failure == null ? reply : null, now());
                        scheduleStep();
                    }
                });
            }
        });
    }

    private void begin(DeliveryTerm of, DeliveryCall deliveryCall) {
        transport.post(deliveryCall.address(), deliveryCall.deliveries(), result -> {
            if (term == of) {
                of.onCallCompleted(deliveryCall, result, now()).forEach(report -> submit(of, mutate(report, result)));
                scheduleStep();
            }
        });
    }

    private DeliveryPlan.Report mutate(DeliveryPlan.Report report, CallResult result) {
        boolean noResponse = injectedBugs.treatsTimeoutAsDone() && result instanceof CallResult.NoResponse;
        if (report.command() instanceof Command.ReportFailure failure
                && (noResponse
                        || (injectedBugs.treatsRetryAsDone() && failure.error().startsWith("retry")))) {
            return new DeliveryPlan.Report(new Command.Acknowledge(failure.id(), failure.branch()), null);
        }
        if (report.command() instanceof Command.ReportHazard hazard && injectedBugs.treatsHazardAsDone()) {
            return new DeliveryPlan.Report(new Command.Acknowledge(hazard.id(), hazard.branch()), report.awaited());
        }
        return report;
    }
}
