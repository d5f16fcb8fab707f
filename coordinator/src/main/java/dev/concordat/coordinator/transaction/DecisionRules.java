package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that decide to commit or abort. The first applied decision wins (R2): a later command returns
 * the existing decision, or is rejected because it requests the opposite.
 */
final class DecisionRules {

    private DecisionRules() {}

    static Transition commit(CoordinatorState state, Command.DecideCommit command) {
        return OperatorRules.noting(command.operator(), "commit", null, decide(state, command));
    }

    private static Transition decide(CoordinatorState state, Command.DecideCommit command) {
        BranchId contradiction = BranchSpec.contradiction(command.branches());
        if (contradiction != null) {
            return state.rejected(new Rejection.BranchConflict(command.id(), contradiction));
        }
        GlobalTransaction known = state.find(command.id());
        if (GlobalTransaction.isOfAnother(known, command.owner())) {
            return state.rejected(new Rejection.NotOwner(command.id()));
        }
        return switch (known) {
            case null -> commitUnknown(state, command);
            case Active active ->
                commitActive(
                        state, claimed(state, active, command.owner()).decidedIn(command.trace()), command.branches());
            case Committing committing -> commitAgain(state, committing, command.branches());
            case Committed committed -> commitAgain(state, committed, command.branches());
            case Aborting aborting -> state.unchanged(aborting);
            case Aborted aborted -> state.unchanged(aborted);
        };
    }

    /** A transaction that a called service began has no owner until it is decided (S25). */
    private static Active claimed(CoordinatorState state, Active active, @Nullable String decider) {
        Header header = active.header();
        return header.owner() == null && state.nodes().hasRevisedLocks()
                ? new Active(
                        new Header(header.id(), header.name(), header.deadline(), decider),
                        active.branches(),
                        active.timeline())
                : active;
    }

    private static Transition commitUnknown(CoordinatorState state, Command.DecideCommit command) {
        Rejection refusal = state.refusalOfUnknown(command.id());
        if (refusal != null) {
            return state.rejected(refusal);
        }
        if (command.branches().isEmpty()) {
            return state.rejected(new Rejection.TransactionUnknown(command.id()));
        }
        return merging(state, command.id(), Branches.NONE, command.branches(), merged -> {
            if (!merged.silent().isEmpty()) {
                return state.rejected(new Rejection.VotesMissing(command.id(), merged.silent()));
            }
            Header header = Header.carried(command.id(), command.owner()).decidedIn(command.trace());
            return decided(state, Committing.decide(header, merged, Timeline.EMPTY, state.now()));
        });
    }

    private static Transition commitActive(CoordinatorState state, Active active, List<BranchSpec> named) {
        if (active.isExpired(state.now())) {
            return expire(state, active, told(active, named));
        }
        return merging(state, active.id(), active.branches(), named, merged -> {
            if (merged.anyRefused()) {
                return decided(state, active.abort(AbortReason.VOTE_REFUSED, null, merged, state.now()));
            }
            if (!merged.silent().isEmpty()) {
                return state.rejected(new Rejection.VotesMissing(active.id(), merged.silent()));
            }
            return decided(state, active.commit(merged, state.now()));
        });
    }

    /**
     * Returns the branches to abort after a late commit: the enlisted ones, plus those that the commit listed unless
     * they conflict or exceed the limit.
     */
    private static Branches told(Active active, List<BranchSpec> named) {
        return switch (active.branches().merge(named)) {
            case Branches.Merge.Conflict conflict -> active.branches();
            case Branches.Merge.Merged merged ->
                merged.branches().all().size() > Limits.MAX_BRANCHES ? active.branches() : merged.branches();
        };
    }

    private static Transition commitAgain(CoordinatorState state, Decided decided, List<BranchSpec> named) {
        return switch (decided.branches().merge(named)) {
            case Branches.Merge.Conflict conflict ->
                state.rejected(new Rejection.BranchConflict(decided.id(), conflict.branch()));
            case Branches.Merge.Merged merged -> {
                int decidedUpon = decided.branches().all().size();
                yield merged.branches().all().size() == decidedUpon
                        ? state.unchanged(decided)
                        : state.rejected(new Rejection.BranchConflict(
                                decided.id(),
                                merged.branches().all().get(decidedUpon).id()));
            }
        };
    }

    static Transition abort(CoordinatorState state, Command.DecideAbort command) {
        return OperatorRules.noting(command.operator(), "abort", command.text(), decide(state, command));
    }

    private static Transition decide(CoordinatorState state, Command.DecideAbort command) {
        BranchId contradiction = BranchSpec.contradiction(command.branches());
        if (contradiction != null) {
            return state.rejected(new Rejection.BranchConflict(command.id(), contradiction));
        }
        GlobalTransaction known = state.find(command.id());
        if (GlobalTransaction.isOfAnother(known, command.owner())) {
            return state.rejected(new Rejection.NotOwner(command.id()));
        }
        return switch (known) {
            case null -> abortUnknown(state, command);
            case Active active ->
                merging(
                        state,
                        active.id(),
                        active.branches(),
                        command.branches(),
                        merged -> decided(
                                state,
                                claimed(state, active, command.owner())
                                        .decidedIn(command.trace())
                                        .abort(command.reason(), command.text(), merged, state.now())));
            case Committing committing -> state.rejected(new Rejection.AlreadyCommitted(committing));
            case Committed committed -> state.rejected(new Rejection.AlreadyCommitted(committed));
            case Aborting aborting -> state.unchanged(aborting);
            case Aborted aborted -> state.unchanged(aborted);
        };
    }

    private static Transition abortUnknown(CoordinatorState state, Command.DecideAbort command) {
        Rejection refusal = state.refusalOfUnknown(command.id());
        if (refusal != null) {
            return state.rejected(refusal);
        }
        return merging(state, command.id(), Branches.NONE, command.branches(), merged -> {
            Header header = Header.carried(command.id(), command.owner()).decidedIn(command.trace());
            return decided(
                    state,
                    Aborting.decide(header, command.reason(), command.text(), merged, Timeline.EMPTY, state.now()));
        });
    }

    static Transition expire(CoordinatorState state, Command.AbortIfExpired command) {
        return state.find(command.id()) instanceof Active active && active.isExpired(state.now())
                ? expire(state, active, active.branches())
                : state.noted();
    }

    private static Transition expire(CoordinatorState state, Active active, Branches told) {
        return decided(state, active.abort(AbortReason.DEADLINE_PASSED, null, told, state.now()));
    }

    private static Transition merging(
            CoordinatorState state,
            TransactionId id,
            Branches known,
            List<BranchSpec> named,
            Function<Branches, Transition> proceed) {
        return switch (known.merge(named)) {
            case Branches.Merge.Conflict conflict ->
                state.rejected(new Rejection.BranchConflict(id, conflict.branch()));
            case Branches.Merge.Merged merged ->
                merged.branches().all().size() > Limits.MAX_BRANCHES
                        ? state.rejected(new Rejection.TooManyBranches(id))
                        : proceed.apply(merged.branches());
        };
    }

    /** Stores the decision, which must not be delivered before this point (R1). */
    static Transition decided(CoordinatorState state, Decided transaction) {
        List<Effect> effects = new ArrayList<>();
        switch (transaction) {
            case Undelivered undelivered ->
                undelivered.deliveries().forEach(delivery -> effects.add(new Effect.Deliver(delivery)));
            case Finished finished -> effects.add(new Effect.Completed(finished));
        }
        return state.stored(transaction, effects);
    }
}
