package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.Vote;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** State machines that each break one rule of sagas. The simulation must detect all of them. */
public enum SagaMutant implements StateMachineVariant {
    CANCELS_ALL_STEPS_CONCURRENTLY("S29"),
    CANCELS_THE_FIRST_STEP_FIRST("S29"),
    ORDERS_PREPARED_BRANCHES_LIKE_STEPS("S29"),
    LETS_AN_INQUIRY_BYPASS_THE_ORDER("S29"),
    CONTINUES_AFTER_A_HAZARD("S29"),
    FORGETS_AN_ABORT_WITH_AN_OPEN_STEP("S29"),
    SUSPENDS_ANY_TURN("S30"),
    ACCEPTS_A_MARKER_WHILE_A_TURN_RUNS("S30"),
    RESUMES_BEFORE_THE_CANCELS("S32"),
    FORGETS_THE_CANCELLED_TURN("S32"),
    CONFIRMS_A_FAILED_STEP("S1"),
    NEVER_DELIVERS_TO_THE_NEXT_STEP("L2");

    private final String violates;

    SagaMutant(String violates) {
        this.violates = violates;
    }

    /** Returns the code of the property that this mutant violates. */
    public String violates() {
        return violates;
    }

    @Override
    public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
        GlobalTransaction before = command instanceof Command.OfTransaction about ? state.find(about.id()) : null;
        Transition applied = Protocol.apply(mutate(state, command, before), mutate(command, before), timestamp);
        if (this == LETS_AN_INQUIRY_BYPASS_THE_ORDER
                && command instanceof Command.InquireExpired
                && before instanceof Aborting) {
            return new Transition(applied.state(), new Reply.InquiryOutcome(Outcome.ABORT), applied.effects());
        }
        return this == NEVER_DELIVERS_TO_THE_NEXT_STEP && command instanceof Command.Acknowledge
                ? new Transition(applied.state(), applied.reply(), List.of())
                : applied;
    }

    private CoordinatorState mutate(CoordinatorState state, Command command, @Nullable GlobalTransaction before) {
        if (this == CANCELS_THE_FIRST_STEP_FIRST
                && command instanceof Command.DecideAbort
                && before instanceof Active active) {
            Branches reversed = new Branches(active.branches().all().reversed());
            return state.withTable(
                    state.table().put(new Active(active.header(), reversed, active.timeline(), active.storedTurn())));
        }
        if (this == ACCEPTS_A_MARKER_WHILE_A_TURN_RUNS
                && command instanceof Command.Enlist enlist
                && enlist.branch().instance() != null
                && before instanceof Active saga
                && saga.branches().find(enlist.branch().branch()) == null) {
            return state.withTable(state.table().put(saga.with(saga.turn().suspendedAt(state.now()))));
        }
        if (this == RESUMES_BEFORE_THE_CANCELS && before instanceof Active saga && saga.cancellation() != null) {
            return state.withTable(state.table().put(saga.with(saga.turn().suspendedAt(state.now()))));
        }
        if (this == FORGETS_THE_CANCELLED_TURN
                && before instanceof Active saga
                && !saga.turn().isCancelled()
                && saga.turn().lastCancelled() > 0) {
            Turn turn = saga.turn();
            return state.withTable(state.table()
                    .put(saga.with(
                            new Turn(turn.number(), turn.claim(), turn.suspended(), turn.since(), turn.expiresAt()))));
        }
        return this == FORGETS_AN_ABORT_WITH_AN_OPEN_STEP && before instanceof Aborting && state.isTooOld(before.id())
                ? state.withTable(state.table().without(before.id()))
                : state;
    }

    private Command mutate(Command command, @Nullable GlobalTransaction before) {
        if (this == SUSPENDS_ANY_TURN && command instanceof Command.Suspend && before instanceof Active saga) {
            return new Command.Suspend(
                    saga.id(), saga.turn().number(), saga.turn().claim(), List.of(), null);
        }
        if (this == CONTINUES_AFTER_A_HAZARD && command instanceof Command.ReportHazard hazard) {
            return new Command.Acknowledge(hazard.id(), hazard.branch());
        }
        if (!(command instanceof Command.Enlist enlisted)
                || TurnMarkers.isMarker(enlisted.branch().branch())) {
            return command;
        }
        BranchSpec spec = enlisted.branch();
        boolean step =
                this == ORDERS_PREPARED_BRANCHES_LIKE_STEPS || (spec.step() && this != CANCELS_ALL_STEPS_CONCURRENTLY);
        Vote vote = this == CONFIRMS_A_FAILED_STEP ? Vote.PREPARED : spec.vote();
        return new Command.Enlist(
                enlisted.id(),
                new BranchSpec(spec.branch(), spec.participant(), spec.callback(), vote, null, step),
                null);
    }
}
