package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;

/** One replica and the clock that timestamps its entries, for scenario tests. */
final class TestReplica {

    private CoordinatorState state = CoordinatorState.empty();
    private List<Effect> effects = List.of();
    private LogTime clock = TransactionFixtures.START;

    /** Returns a machine to which these commands have been applied. */
    static TestReplica after(Command... commands) {
        TestReplica replica = new TestReplica();
        for (Command command : commands) {
            replica.apply(command);
        }
        return replica;
    }

    Reply apply(Command command) {
        Transition transition = Protocol.apply(state, command, clock);
        state = transition.state();
        effects = transition.effects();
        return transition.reply();
    }

    /** Applies the command and returns its rejection; fails if it is not rejected. */
    Rejection reject(Command command) {
        return switch (apply(command)) {
            case Reply.Rejected rejected -> rejected.rejection();
            case Reply other -> throw new AssertionError("not rejected but " + other);
        };
    }

    /** Advances the clock and log time. */
    TestReplica advance(Duration duration) {
        clock = clock.plus(duration);
        apply(new Command.AdvanceTime());
        return this;
    }

    void setClock(LogTime time) {
        clock = time;
    }

    CoordinatorState state() {
        return state;
    }

    List<Effect> effects() {
        return effects;
    }

    GlobalTransaction transaction() {
        return transaction(TransactionFixtures.ID);
    }

    GlobalTransaction transaction(TransactionId id) {
        GlobalTransaction existing = state.find(id);
        if (existing == null) {
            throw new AssertionError("the transaction is not known");
        }
        return existing;
    }

    Branch branch(String name) {
        Branch branch = transaction().branches().find(new BranchId(name));
        if (branch == null) {
            throw new AssertionError("there is no branch " + name);
        }
        return branch;
    }

    /** Returns the deliveries that the last command caused, in the form {@code 1:commit}. */
    List<String> deliveries() {
        return effects.stream()
                .filter(Effect.Deliver.class::isInstance)
                .map(effect -> shown(((Effect.Deliver) effect).delivery()))
                .toList();
    }

    static String shown(Delivery delivery) {
        return delivery.branch() + ":" + (delivery.decision() == Decision.COMMIT ? "commit" : "abort");
    }
}
