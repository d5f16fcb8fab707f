package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.RoundResult;
import dev.concordat.coordinator.runtime.StateView;
import dev.concordat.coordinator.runtime.SteppedCoordinator.Round;
import dev.concordat.coordinator.runtime.SteppedCoordinator.Schedule;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** An event-driven equivalent of the threaded {@link PrepareRound}, which uses the same plans and vote count. */
public final class SteppedRound implements Round {

    /** The transport to participants, which responds later or never. */
    public interface Transport {
        void prepare(
                String baseUrl,
                @Nullable String instance,
                List<BranchKey> branches,
                Duration timeout,
                Consumer<CallResult> then);
    }

    private final StateView view;
    private final Transport transport;
    private final SteppedCircuits circuits;
    private final DispatchSettings settings;
    private final Schedule schedule;
    private final RandomGenerator random;

    public SteppedRound(
            StateView view,
            Transport transport,
            SteppedCircuits circuits,
            DispatchSettings settings,
            Schedule schedule,
            RandomGenerator random) {
        this.view = view;
        this.transport = transport;
        this.circuits = circuits;
        this.settings = settings;
        this.schedule = schedule;
        this.random = random;
    }

    /** A round in progress. */
    private static final class ActiveRound {
        final VoteCount count;
        final Consumer<RoundResult> then;
        boolean over;

        ActiveRound(int expected, Consumer<RoundResult> then) {
            this.count = new VoteCount(expected);
            this.then = then;
        }

        void take(VoteEvent event) {
            if (!over) {
                end(count.record(event));
            }
        }

        void end(@Nullable RoundResult result) {
            if (!over && result != null) {
                over = true;
                then.accept(result);
            }
        }
    }

    @Override
    public void requestVotes(TransactionId id, List<Branch> branches, Duration timeout, Consumer<RoundResult> then) {
        long end = schedule.nanos() + timeout.toNanos();
        ActiveRound round = new ActiveRound(branches.size(), then);
        PrepareRound.byTarget(branches).forEach((target, requested) -> {
            InstanceSelector instanceSelector = new InstanceSelector(target, random.nextInt(1 << 20));
            step(round, new VotePlan(id, target, requested, end, settings, circuits.circuitBreakers, instanceSelector));
        });
        schedule.after(timeout.toMillis() + 1, () -> round.end(round.over ? null : round.count.timeoutResult()));
    }

    private void step(ActiveRound round, VotePlan plan) {
        if (round.over) {
            return;
        }
        VotePlan.Step step = plan.next(view.applied(), schedule.nanos(), now());
        switch (step) {
            case VotePlan.Step.Post post ->
                transport.prepare(
                        post.baseUrl(),
                        post.instance(),
                        post.branches(),
                        post.callTimeout(),
                        result -> onCallCompleted(round, plan, post, result));
            case VotePlan.Step.Sleep sleep -> schedule.after(sleep.nanos() / 1_000_000 + 1, () -> step(round, plan));
            case VotePlan.Step.Unreachable unreachable -> round.take(unreachable.event());
            case VotePlan.Step.Done done -> {}
        }
    }

    private void onCallCompleted(ActiveRound round, VotePlan plan, VotePlan.Step.Post post, CallResult result) {
        plan.onCallCompleted(post, result, view.applied(), schedule.nanos(), now())
                .forEach(round::take);
        step(round, plan);
    }

    private long now() {
        return schedule.nanos() / 1_000_000;
    }
}
