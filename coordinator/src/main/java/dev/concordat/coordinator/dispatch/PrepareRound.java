package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.RoundResult;
import dev.concordat.coordinator.runtime.StateView;
import dev.concordat.coordinator.runtime.VotingRound;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a voting round: requests the votes of all targets concurrently, each on its own virtual thread. The round ends
 * with the last vote or the first event that otherwise decides it, and then cancels its in-flight calls.
 */
final class PrepareRound implements VotingRound {

    private final StateView view;
    private final Gateway gateway;
    private final CircuitBreakers circuitBreakers;
    private final DispatchSettings settings;
    private final InstantSource clock;
    private final RandomGenerator random;

    PrepareRound(
            StateView view,
            Gateway gateway,
            CircuitBreakers circuitBreakers,
            DispatchSettings settings,
            InstantSource clock,
            RandomGenerator random) {
        this.view = view;
        this.gateway = gateway;
        this.circuitBreakers = circuitBreakers;
        this.settings = settings;
        this.clock = clock;
        this.random = random;
    }

    @Override
    public RoundResult requestVotes(
            TransactionId id, List<Branch> branches, Duration timeout, @Nullable TraceParent trace) {
        Map<TransactionId, TraceParent> traces = trace == null ? Map.of() : Map.of(id, trace);
        long deadline = System.nanoTime() + timeout.toNanos();
        BlockingQueue<VoteEvent> events = new LinkedBlockingQueue<>();
        List<Thread> threads = new ArrayList<>();
        try {
            byTarget(branches).forEach((callTarget, branchIds) -> {
                VotePlan plan = new VotePlan(
                        id,
                        callTarget,
                        branchIds,
                        deadline,
                        settings,
                        circuitBreakers,
                        new InstanceSelector(callTarget, random.nextInt(1 << 20)));
                threads.add(Thread.ofVirtual().name("prepare").start(() -> run(plan, traces, events)));
            });
            return collect(branches.size(), events, deadline);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return new RoundResult.Failed(
                    AbortReason.PREPARE_TIMEOUT, "the node was stopped while it asked for votes", new TreeMap<>());
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    /**
     * Groups branches by target. A held branch goes only to its instance. That call also takes the participant's
     * branches that any instance could serve, because the round fails without that instance anyway.
     */
    static Map<CallTarget, List<BranchId>> byTarget(List<Branch> branches) {
        Map<CallTarget, List<BranchId>> grouped = new TreeMap<>();
        for (Branch branch : branches) {
            CallTarget callTarget = new CallTarget(branch.participant(), branch.callback(), branch.instance());
            grouped.computeIfAbsent(callTarget, key -> new ArrayList<>()).add(branch.id());
        }
        for (CallTarget callTarget : List.copyOf(grouped.keySet())) {
            List<BranchId> unpinned = callTarget.instance() == null ? null : grouped.remove(callTarget.anyInstance());
            if (unpinned != null) {
                Objects.requireNonNull(grouped.get(callTarget)).addAll(unpinned);
            }
        }
        return grouped;
    }

    private void run(VotePlan plan, Map<TransactionId, TraceParent> traces, Queue<VoteEvent> events) {
        try {
            while (true) {
                VotePlan.Step step = plan.next(view.applied(), System.nanoTime(), clock.millis());
                switch (step) {
                    case VotePlan.Step.Post post -> events.addAll(post(plan, traces, post));
                    case VotePlan.Step.Sleep sleep -> TimeUnit.NANOSECONDS.sleep(sleep.nanos());
                    case VotePlan.Step.Unreachable unreachable -> {
                        events.add(unreachable.event());
                        return;
                    }
                    case VotePlan.Step.Done done -> {
                        return;
                    }
                }
            }
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            events.add(new VoteEvent.Failed(e));
        } catch (Error e) {
            events.add(new VoteEvent.Failed(new IllegalStateException("a call failed unexpectedly", e)));
        }
    }

    private List<VoteEvent.Voted> post(VotePlan plan, Map<TransactionId, TraceParent> traces, VotePlan.Step.Post post) {
        CallResult result;
        try {
            result = gateway.post(new ParticipantCall(
                    post.baseUrl(), post.instance(), Verb.PREPARE, post.branches(), traces, post.callTimeout()));
        } catch (RuntimeException | Error e) {
            plan.onCallError();
            throw e;
        }
        return plan.onCallCompleted(post, result, view.applied(), System.nanoTime(), clock.millis());
    }

    private static RoundResult collect(int expected, BlockingQueue<VoteEvent> events, long deadline)
            throws InterruptedException {
        VoteCount count = new VoteCount(expected);
        while (true) {
            VoteEvent next = events.poll(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
            RoundResult result = next == null ? count.timeoutResult() : count.record(next);
            if (result != null) {
                return result;
            }
        }
    }
}
