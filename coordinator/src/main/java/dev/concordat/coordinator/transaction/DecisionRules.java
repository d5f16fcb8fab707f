package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.Origin;
import java.util.ArrayList;
import java.util.Collections;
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
        return OperatorRules.withOperatorAudit(command.operator(), "commit", null, decide(state, command));
    }

    private static Transition decide(CoordinatorState state, Command.DecideCommit command) {
        BranchId conflict = BranchSpec.findConflict(command.branches());
        if (conflict != null) {
            return state.rejected(new Rejection.BranchConflict(command.id(), conflict));
        }
        GlobalTransaction existing = state.find(command.id());
        if (GlobalTransaction.isOwnedByOther(existing, command.owner())) {
            return state.rejected(new Rejection.NotOwner(command.id()));
        }
        if (TurnCancellation.isFromCancelledTurn(state, existing, command.branches())) {
            return state.rejected(new Rejection.TurnCancelled(command.id()));
        }
        return switch (existing) {
            case null -> commitUnknown(state, command);
            case Active active ->
                commitActive(
                        state,
                        withOwnerIfAbsent(state, active, command.owner())
                                .withTrace(command.trace())
                                .withOrigin(command.origin()),
                        command);
            case Committing committing -> repeatCommit(state, committing, command);
            case Committed committed -> repeatCommit(state, committed, command);
            case Aborting aborting -> repeatAbort(state, aborting, command.origin(), command.branches());
            case Aborted aborted -> repeatAbort(state, aborted, command.origin(), command.branches());
        };
    }

    /** A transaction that a called service began has no owner until it is decided (S25). */
    private static Active withOwnerIfAbsent(CoordinatorState state, Active active, @Nullable String decider) {
        Header header = active.header();
        return header.owner() == null && state.nodes().hasRevisedLocks()
                ? active.with(header.withOwner(decider))
                : active;
    }

    private static Transition commitUnknown(CoordinatorState state, Command.DecideCommit command) {
        Rejection refusal = state.refusalOfUnknown(command.id());
        if (refusal != null) {
            return state.rejected(refusal);
        }
        if (command.branches().isEmpty() || command.calls() != null) {
            return state.rejected(new Rejection.TransactionUnknown(command.id()));
        }
        return withMergedBranches(state, command.id(), Branches.NONE, command.branches(), merged -> {
            if (!merged.unvoted().isEmpty()) {
                return state.rejected(
                        new Rejection.VotesMissing(command.id(), merged.unvoted(), Collections.emptySortedMap()));
            }
            Header header = Header.withoutBegin(command.id(), command.owner())
                    .withTrace(command.trace())
                    .withOrigin(command.origin());
            return storeDecision(state, Committing.decide(header, merged, Timeline.EMPTY, state.now()));
        });
    }

    private static Transition commitActive(CoordinatorState state, Active active, Command.DecideCommit command) {
        if (active.isExpired(state.now())) {
            return abort(state, active, AbortReason.DEADLINE_PASSED, null, command.branches());
        }
        Turn turn = active.storedTurn();
        if (turn != null && turn.isCancelled()) {
            return state.rejected(new Rejection.TurnCancelled(active.id()));
        }
        Transition miscounted = CallRules.checkCount(state, active, command);
        if (miscounted != null) {
            return miscounted;
        }
        return withMergedBranches(state, active.id(), active.branches(), command.branches(), merged -> {
            Rejection refusal = active.refusalOf(merged, state);
            if (refusal != null) {
                return state.rejected(refusal);
            }
            if (merged.anyRefused()) {
                return storeDecision(state, active.abort(AbortReason.VOTE_REFUSED, null, merged, state.now()));
            }
            if (!merged.unvoted().isEmpty()) {
                ReportedCalls calls = active.calls();
                return state.rejected(new Rejection.VotesMissing(
                        active.id(),
                        merged.unvoted(),
                        calls == null ? Collections.emptySortedMap() : calls.receipts()));
            }
            return storeDecision(state, active.commit(merged, state.now()));
        });
    }

    /** Aborts the enlisted branches, plus the listed ones unless they conflict or exceed the limit. */
    static Transition abort(
            CoordinatorState state, Active active, AbortReason reason, @Nullable String text, List<BranchSpec> listed) {
        Branches branches = active.branches().merge(listed) instanceof Branches.Merge.Merged merged
                        && merged.branches().all().size() <= Limits.MAX_BRANCHES
                ? merged.branches()
                : active.branches();
        return storeDecision(state, active.abort(reason, text, branches, state.now()));
    }

    private static Transition repeatCommit(CoordinatorState state, Decided decided, Command.DecideCommit command) {
        Integer expected = command.calls();
        int committed = decided.header().calls();
        return expected == null || expected == committed
                ? repeatCommit(state, decided, command.branches())
                : state.rejected(new Rejection.CallsConflict(decided.id(), expected, committed));
    }

    static Transition repeatCommit(CoordinatorState state, Decided decided, List<BranchSpec> specs) {
        return switch (decided.branches().merge(specs)) {
            case Branches.Merge.Conflict conflict ->
                state.rejected(new Rejection.BranchConflict(decided.id(), conflict.branch()));
            case Branches.Merge.Merged merged -> {
                // The decision has neither a new branch nor a step whose vote comes only now.
                List<Branch> outside = merged.branches()
                        .filter(branch -> !branch.equals(decided.branches().find(branch.id())));
                yield outside.isEmpty()
                        ? state.unchanged(decided)
                        : state.rejected(new Rejection.BranchConflict(
                                decided.id(), outside.getFirst().id()));
            }
        };
    }

    static Transition abort(CoordinatorState state, Command.DecideAbort command) {
        return OperatorRules.withAbortAudit(command, decide(state, command));
    }

    private static Transition decide(CoordinatorState state, Command.DecideAbort command) {
        BranchId conflict = BranchSpec.findConflict(command.branches());
        if (conflict != null) {
            return state.rejected(new Rejection.BranchConflict(command.id(), conflict));
        }
        GlobalTransaction existing = state.find(command.id());
        if (GlobalTransaction.isOwnedByOther(existing, command.owner())) {
            return state.rejected(new Rejection.NotOwner(command.id()));
        }
        if (TurnCancellation.isFromCancelledTurn(state, existing, command.branches())) {
            return state.rejected(new Rejection.TurnCancelled(command.id()));
        }
        return switch (existing) {
            case null -> abortUnknown(state, command);
            case Active active ->
                withMergedBranches(
                        state,
                        active.id(),
                        active.branches(),
                        command.branches(),
                        merged -> storeDecision(
                                state,
                                withOwnerIfAbsent(state, active, command.owner())
                                        .withTrace(command.trace())
                                        .withOrigin(command.origin())
                                        .withAbort(command.byOperator(), merged)
                                        .abort(command.reason(), command.text(), merged, state.now())));
            case Committing committing -> state.rejected(new Rejection.AlreadyCommitted(committing));
            case Committed committed -> state.rejected(new Rejection.AlreadyCommitted(committed));
            case Aborting aborting -> repeatAbort(state, aborting, command.origin(), command.branches());
            case Aborted aborted -> repeatAbort(state, aborted, command.origin(), command.branches());
        };
    }

    /**
     * Returns the existing abort, and adds the origin if it has none: the coordinators abort a deadlock's victim, for example,
     * before its initiator has sent any request. Likewise, an operator's abort gains the participants that the initiator lists. A
     * summary never changes (I17).
     */
    private static Transition repeatAbort(
            CoordinatorState state, Decided abort, @Nullable Origin origin, List<BranchSpec> listed) {
        Header header =
                abort.header().withOrigin(origin).withAbort(abort.header().operatorAbort(), listed);
        if (header.equals(abort.header()) || abort.isSaga() || abort.timeline().isSummary()) {
            return state.unchanged(abort);
        }
        Decided named = switch (abort) {
            case Aborting open ->
                new Aborting(header, open.reason(), open.decidedAt(), open.branches(), open.timeline());
            case Aborted ended ->
                new Aborted(
                        header,
                        ended.reason(),
                        ended.decidedAt(),
                        ended.completedAt(),
                        ended.branches(),
                        ended.timeline());
            case Committing committing -> committing;
            case Committed committed -> committed;
        };
        return new Transition(
                state.withTable(state.table().put(named)),
                new Reply.Accepted(named, false),
                named instanceof Finished finished ? List.of(new Effect.OriginAdded(finished)) : List.of());
    }

    private static Transition abortUnknown(CoordinatorState state, Command.DecideAbort command) {
        Rejection refusal = state.refusalOfUnknown(command.id());
        if (refusal != null) {
            return state.rejected(refusal);
        }
        return withMergedBranches(state, command.id(), Branches.NONE, command.branches(), merged -> {
            Header header = Header.withoutBegin(command.id(), command.owner())
                    .withTrace(command.trace())
                    .withOrigin(command.origin())
                    .withAbort(command.byOperator(), command.branches());
            return storeDecision(
                    state,
                    Aborting.decide(header, command.reason(), command.text(), merged, Timeline.EMPTY, state.now()));
        });
    }

    static Transition expire(CoordinatorState state, Command.AbortIfExpired command) {
        if (!(state.find(command.id()) instanceof Active active) || state.now().isBefore(active.dueAt())) {
            return state.withoutResult();
        }
        return active.isExpired(state.now())
                ? abort(state, active, AbortReason.DEADLINE_PASSED, null, List.of())
                : TurnRules.expire(state, active);
    }

    private static Transition withMergedBranches(
            CoordinatorState state,
            TransactionId id,
            Branches existing,
            List<BranchSpec> specs,
            Function<Branches, Transition> onMerged) {
        return switch (existing.merge(specs)) {
            case Branches.Merge.Conflict conflict ->
                state.rejected(new Rejection.BranchConflict(id, conflict.branch()));
            case Branches.Merge.Merged merged ->
                merged.branches().all().size() > Limits.MAX_BRANCHES
                        ? state.rejected(new Rejection.TooManyBranches(id))
                        : onMerged.apply(merged.branches());
        };
    }

    /** Stores the decision, which must not be delivered before this point (R1). */
    static Transition storeDecision(CoordinatorState state, Decided transaction) {
        List<Effect> effects = new ArrayList<>();
        switch (transaction) {
            case Undelivered undelivered ->
                undelivered.deliveries().forEach(delivery -> effects.add(new Effect.Deliver(delivery)));
            case Finished finished -> effects.add(new Effect.Completed(finished));
        }
        return state.stored(transaction, effects);
    }
}
