package dev.concordat.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.simulation.SagaSimulation.Goal;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.BranchState;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Resolution;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The initiator of one saga, its branches in the services' databases, and the checks of their order (S29). */
final class SimulatedSaga {

    private enum Row {
        ABSENT,
        TOMBSTONE,
        TRIED,
        CONFIRMED,
        CANCELLED
    }

    private static final class Call {
        final BranchSpec spec;
        final int turn;
        Row row = Row.ABSENT;
        boolean succeeded;
        boolean cancelFails;

        Call(BranchSpec spec, int turn) {
            this.spec = spec;
            this.turn = turn;
        }
    }

    private final SagaSimulation simulation;
    private final TransactionId id;
    private final boolean isLong;
    final SimulatedTurns turns;
    private final List<Call> calls = new ArrayList<>();
    private @Nullable Decided decided;

    SimulatedSaga(SagaSimulation simulation, TransactionId id) {
        this.simulation = simulation;
        this.id = id;
        this.isLong = simulation.random.nextBoolean();
        this.turns = new SimulatedTurns(simulation, id, this::proceed);
    }

    void start() {
        request(
                new Command.Begin(id, "trip", SagaSimulation.MAX_LIFETIME.multipliedBy(isLong ? 3 : 1), null, true),
                this::proceed);
    }

    /** Repeats the command until it gets a reply, and continues if it is accepted. */
    private void request(Command command, Runnable then) {
        var unused = simulation.propose(command).whenComplete((reply, failure) -> {
            if (failure != null) {
                request(command, then);
            } else if (reply instanceof Reply.Accepted) {
                simulation.events.after(0, then);
            }
        });
    }

    private boolean isUndone(Call call) {
        return turns.isCancelled(call.turn);
    }

    private void proceed() {
        assertThat(calls)
                .as("S32: the work of cancelled turns while a request runs")
                .noneMatch(call -> isUndone(call) && call.row == Row.TRIED);
        if (turns.current() > 0 && simulation.fault(5)) {
            turns.cancel(votes());
        } else if (simulation.fault(15)) {
            simulation.reached.add(Goal.INITIATOR_KILLED);
        } else if (simulation.fault(4)) {
            turns.suspend(votes());
        } else if (calls.size() < 3 || simulation.fault(2)) {
            callService();
        } else {
            List<BranchSpec> votes = votes();
            request(
                    simulation.fault(2)
                            ? new Command.DecideAbort(id, AbortReason.REQUESTED, null, votes)
                            : new Command.DecideCommit(id, votes),
                    () -> {});
        }
    }

    private List<BranchSpec> votes() {
        return calls.reversed().stream()
                .filter(call -> call.succeeded && !isUndone(call))
                .map(call -> call.spec.withVote(Vote.PREPARED))
                .toList();
    }

    /** The initiator tolerates a call that fails, whose try may still arrive later. */
    private void callService() {
        String service = SagaSimulation.SERVICES.get(simulation.random.nextInt(SagaSimulation.SERVICES.size()));
        int turn = turns.current();
        Call call = new Call(
                new BranchSpec(
                        new BranchId((turn == 0 ? "" : "t" + turn + ".") + service + calls.size()),
                        new ParticipantName(service),
                        "http://" + service,
                        null,
                        null,
                        !simulation.fault(isLong ? 10 : 4)),
                turn);
        call.cancelFails = call.spec.step() && simulation.fault(8);
        calls.add(call);
        request(new Command.Enlist(id, call.spec, null), () -> {
            simulation.send(() -> runTry(call));
            simulation.events.after(isLong && simulation.fault(4) ? 6_000 : 100, () -> {
                call.succeeded = call.row == Row.TRIED && !simulation.fault(8);
                proceed();
            });
        });
    }

    private void runTry(Call call) {
        if (call.row == Row.TOMBSTONE) {
            simulation.reached.add(Goal.LATE_TRY_REFUSED);
        } else if (call.row == Row.ABSENT && simulation.isUp(call.spec.participant())) {
            assertThat(calls.subList(0, calls.indexOf(call)))
                    .as("S29: a try after the cancel of an earlier step")
                    .noneMatch(earlier -> earlier.spec.step()
                            && earlier.row == Row.CANCELLED
                            && (!isUndone(earlier) || earlier.turn == call.turn));
            call.row = Row.TRIED;
        }
    }

    void onDecided(Decided current) {
        decided = current;
        if (current.decision() == Decision.COMMIT && calls.stream().anyMatch(this::isUndone)) {
            simulation.reached.add(Goal.COMMITTED_AFTER_A_CANCELLED_TURN);
        }
        if (current.decision() == Decision.COMMIT
                && isLong
                && calls.stream().anyMatch(call -> !call.spec.step() && !isUndone(call))) {
            simulation.reached.add(Goal.LONG_SAGA_COMMITTED_A_PREPARED_BRANCH);
        }
        if (current.decision() == Decision.COMMIT
                && current.decidedAt().millis() - id.createdAtMillis() > SagaSimulation.MAX_LIFETIME.toMillis()) {
            simulation.reached.add(Goal.COMMITTED_AFTER_MAX_LIFETIME);
        }
    }

    private Decision expected(Call call) {
        if (isUndone(call)) {
            return Decision.ABORT;
        }
        assertThat(decided).as("R1: the decision").isNotNull();
        return call.succeeded ? Objects.requireNonNull(decided).decision() : Decision.ABORT;
    }

    /** Executes an order in the branch's service, and returns the result. */
    String execute(BranchId branch, Decision order) {
        Call call = calls.stream()
                .filter(candidate -> candidate.spec.branch().equals(branch))
                .findFirst()
                .orElseThrow();
        assertThat(order).as("S1: the order for %s", branch).isEqualTo(expected(call));
        if (call.row != Row.TRIED) {
            call.row = call.row == Row.ABSENT ? Row.TOMBSTONE : call.row;
            return "done";
        }
        if (order == Decision.ABORT && call.spec.step()) {
            checkTurn(call);
        }
        if (order == Decision.ABORT && (call.cancelFails || simulation.fault(20))) {
            return "hazard";
        }
        if (simulation.fault(10)) {
            return "retry";
        }
        call.row = order == Decision.COMMIT ? Row.CONFIRMED : Row.CANCELLED;
        return "done";
    }

    private void checkTurn(Call step) {
        assertThat(calls)
                .filteredOn(other -> other.row == Row.TRIED && (!isUndone(step) || other.turn == step.turn))
                .as("S29: open branches when %s is cancelled", step.spec.branch())
                .noneMatch(other -> !other.spec.step()
                        || (calls.indexOf(other) > calls.indexOf(step) && expected(other) == Decision.ABORT));
        if (isUndone(step)) {
            return;
        }
        Decided decision = Objects.requireNonNull(decided);
        if (decision.decision() == Decision.COMMIT) {
            simulation.reached.add(Goal.CANCELLED_IN_A_COMMIT);
        } else if (decision.decidedAt().plus(SagaSimulation.MAX_LIFETIME).millis()
                < SimulationContext.START + simulation.events.now()) {
            simulation.reached.add(Goal.CANCELLED_AFTER_THE_RETENTION);
        }
    }

    /** Lets the services inquire about open branches, and an operator handle hazards. */
    void tick(CoordinatorState state) {
        GlobalTransaction saga = state.table().find(id);
        for (Call call : calls) {
            Branch branch = saga == null ? null : saga.branches().find(call.spec.branch());
            if (simulation.random.nextInt(3) > 0) {
                continue;
            }
            if (branch != null && branch.state() == BranchState.HAZARD) {
                repair(call);
            } else if (call.row == Row.TRIED) {
                inquire(call);
            }
        }
    }

    private void repair(Call call) {
        call.cancelFails = false;
        if (simulation.random.nextBoolean()) {
            request(new Command.Retry(id, null), () -> simulation.reached.add(Goal.RETRIED));
        } else {
            call.row = Row.CANCELLED;
            Resolution undone = new Resolution(Resolution.VerifiedOutcome.ABORTED, "undone manually", "alice");
            request(new Command.Resolve(id, call.spec.branch(), undone), () -> simulation.reached.add(Goal.RESOLVED));
        }
    }

    private void inquire(Call call) {
        // A separate event, because the future would swallow a failed check.
        var unused = simulation
                .propose(new Command.InquireExpired(id, call.spec.branch()))
                .thenAccept(reply -> simulation.events.after(0, () -> onOutcome(call, reply)));
    }

    private void onOutcome(Call call, Reply reply) {
        if (call.row == Row.TRIED
                && simulation.isUp(call.spec.participant())
                && reply instanceof Reply.InquiryOutcome known
                && known.outcome() != Outcome.PENDING) {
            execute(call.spec.branch(), known.outcome() == Outcome.COMMIT ? Decision.COMMIT : Decision.ABORT);
            if (call.row == Row.CANCELLED) {
                simulation.reached.add(Goal.CANCELLED_BY_INQUIRY);
            }
        }
    }

    void verify() {
        assertThat(calls).as("L2: open steps").noneMatch(call -> call.spec.step() && call.row == Row.TRIED);
    }
}
