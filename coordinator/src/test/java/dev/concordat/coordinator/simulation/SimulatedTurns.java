package dev.concordat.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.simulation.SagaSimulation.Goal;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.TurnMarkers;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The requests that compete for one saga's turns, with commands or with marker branches, and the checks of S30 and S32. */
final class SimulatedTurns {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long POLL = 150;

    /** {@code number} is that of the turn, or of the marker. */
    private record Request(
            boolean marks, int number, @Nullable String claim) {}

    private final SagaSimulation simulation;
    private final TransactionId id;
    private final Runnable work;
    private final Set<Integer> cancelled = new HashSet<>();
    private final Map<Integer, List<Command>> lateRequests = new HashMap<>();
    private final Set<Command> late = new HashSet<>();
    private @Nullable Request running;
    private int claims;

    SimulatedTurns(SagaSimulation simulation, TransactionId id, Runnable work) {
        this.simulation = simulation;
        this.id = id;
        this.work = work;
        this.running = new Request(simulation.random.nextInt(3) == 0, 0, null);
    }

    /** Suspends the saga, while two requests already try to resume it. */
    void suspend(List<BranchSpec> votes) {
        Request leaving = Objects.requireNonNull(running);
        running = null;
        repeat(suspension(leaving, votes));
        compete(simulation.random.nextInt(3) == 0);
        compete(false);
    }

    /** Returns the number with which the running request prefixes its branches; 0 if it cannot be cancelled alone. */
    int current() {
        return running == null || running.marks() ? 0 : running.number();
    }

    boolean isCancelled(int turn) {
        return cancelled.contains(turn);
    }

    /** Cancels the running turn, as its request or the leader does. If it was only paused, it sends its requests later. */
    void cancel(List<BranchSpec> votes) {
        Request leaving = Objects.requireNonNull(running);
        running = null;
        boolean isSilent = simulation.random.nextBoolean();
        String prefix = "t" + leaving.number() + ".";
        List<BranchSpec> listed = new ArrayList<>(votes);
        listed.add(new BranchSpec(new BranchId(prefix + "0turn"), new ParticipantName("agency"), null, Vote.READ_ONLY));
        BranchSpec step =
                new BranchSpec(new BranchId(prefix + "late"), new ParticipantName("agency"), null, null, null, true);
        lateRequests.put(
                leaving.number(),
                List.of(
                        new Command.DecideCommit(id, listed),
                        new Command.DecideAbort(id, AbortReason.REQUESTED, null, listed),
                        new Command.Enlist(id, step, null),
                        suspension(leaving, votes)));
        repeat(new Command.CancelTurn(
                id,
                leaving.number(),
                leaving.claim(),
                AbortReason.REQUESTED,
                null,
                isSilent ? List.of() : votes,
                null));
        compete(false);
        compete(false);
    }

    private Command suspension(Request request, List<BranchSpec> votes) {
        return request.marks()
                ? marker("suspended." + (request.number() + 1), null)
                : new Command.Suspend(id, request.number(), request.claim(), votes, null);
    }

    private void compete(boolean marks) {
        simulation.events.after(simulation.random.nextLong(1, POLL), () -> {
            if (running == null && simulation.find(id) instanceof Active saga) {
                int ends = count(saga, "suspended.") + (TurnMarkers.missingIn(saga) == null ? 0 : 1);
                if (marks ? ends > count(saga, "resumed.") : saga.turn().suspended()) {
                    claim(new Request(marks, marks ? ends : saga.turn().number() + 1, "claim" + claims++));
                } else {
                    compete(marks);
                }
            }
        });
    }

    private void claim(Request request) {
        Command command = request.marks()
                ? marker("resumed." + request.number(), request.claim())
                : new Command.Resume(id, request.number(), String.valueOf(request.claim()), TIMEOUT, null);
        // A separate event, because the future would swallow a failed check.
        var unused = simulation
                .propose(command)
                .whenComplete((reply, failure) -> simulation.events.after(0, () -> {
                    if (reply instanceof Reply.Accepted accepted && accepted.transaction() instanceof Active) {
                        start(request);
                    } else if (failure != null && request.marks()) {
                        claim(request);
                    } else {
                        if (failure != null) {
                            simulation.reached.add(Goal.RESUME_ABANDONED);
                            repeat(suspension(request, List.of()));
                        }
                        compete(request.marks());
                    }
                }));
    }

    private void start(Request request) {
        assertThat(running)
                .as("S30: the running request when %s starts", request)
                .isNull();
        running = request;
        simulation.reached.add(request.marks() ? Goal.RESUMED_BY_MARKER : Goal.RESUMED);
        work.run();
    }

    void verify(Active saga) {
        assertThat(running == null || !saga.turn().suspended())
                .as("S30: a suspended saga has no running request")
                .isTrue();
        if (saga.turn().isCancelled() && cancelled.add(saga.turn().number())) {
            simulation.reached.add(Goal.TURN_CANCELLED);
            for (Command request : lateRequests.getOrDefault(saga.turn().number(), List.of())) {
                late.add(request);
                simulation.events.after(simulation.random.nextLong(1, 3_000), () -> repeat(request));
            }
        }
    }

    /** A late request may only find that the saga's deadline has passed. */
    void verify(Command command, Reply reply) {
        if (late.contains(command) && reply instanceof Reply.Accepted accepted && accepted.changed()) {
            assertThat(accepted.transaction().timeline().events())
                    .as("S32: the effect of %s", command)
                    .anyMatch(event -> AbortReason.DEADLINE_PASSED.wireName().equals(event.detail()));
        } else if (late.contains(command)) {
            simulation.reached.add(Goal.LATE_REQUEST_OF_A_CANCELLED_TURN);
        }
    }

    private void repeat(Command command) {
        var unused = simulation.propose(command).whenComplete((reply, failure) -> {
            if (failure != null) {
                repeat(command);
            }
        });
    }

    private Command marker(String branch, @Nullable String claim) {
        return new Command.Enlist(
                id,
                new BranchSpec(new BranchId(branch), new ParticipantName("agency"), null, Vote.READ_ONLY, claim, false),
                null);
    }

    private static int count(Active saga, String prefix) {
        return (int) saga.branches().all().stream()
                .filter(branch -> branch.id().value().startsWith(prefix))
                .count();
    }
}
