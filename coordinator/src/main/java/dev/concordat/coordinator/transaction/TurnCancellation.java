package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.TurnPrefix;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Undoes one turn of a saga that stays active (R21). The turn's branches end like those of an aborted saga. The saga is then suspended,
 * and the next turn removes them, so that failed turns do not use up the limit on branches.
 */
final class TurnCancellation {

    private TurnCancellation() {}

    /** Aborts the saga instead if there is no earlier state to return to. */
    static Transition cancel(
            CoordinatorState state, Active saga, AbortReason reason, @Nullable String text, List<BranchSpec> listed) {
        Turn turn = saga.turn();
        // The turn may have written in a conversation that an earlier turn holds open.
        boolean sharesWork = saga.branches().unvoted().stream().anyMatch(branch -> !turn.owns(branch.id()));
        if (turn.number() == 0 || sharesWork) {
            return DecisionRules.abort(state, saga, reason, text, listed);
        }
        List<BranchSpec> own =
                listed.stream().filter(spec -> turn.owns(spec.branch())).toList();
        Branches branches = saga.branches().merge(own) instanceof Branches.Merge.Merged merged
                        && merged.branches().all().size() <= Limits.MAX_BRANCHES
                ? merged.branches()
                : saga.branches();
        Timeline timeline = saga.timeline()
                .plus(
                        state.now(),
                        TransactionEvent.Kind.TURN_CANCELLED,
                        AbortPrefix.of(reason).format(text));
        Active cancelled = saga.with(turn.cancelledAt(state.now())).with(branches, timeline);
        LockHolder holder = new LockHolder.Transaction(saga.id());
        CoordinatorState withoutWaits = LockGrants.releaseAndGrant(
                state, List.of(), state.locks().queue().byHolder().get(holder));
        return store(withoutWaits, cancelled, DeliveryRules.unblocked(List.of(), cancelled.cancellation()));
    }

    /** Stores changed branches of the cancelled turn. */
    static Transition update(
            CoordinatorState state, Active saga, Branches changed, Timeline timeline, List<Effect> effects) {
        Branches all = saga.branches().map(branch -> Objects.requireNonNullElse(changed.find(branch.id()), branch));
        return store(state, saga.with(all, timeline), effects);
    }

    /** Suspends the saga, and releases the locks that the turn has acquired, once no branch of the turn is open. */
    private static Transition store(CoordinatorState state, Active saga, List<Effect> effects) {
        if (saga.cancellation() != null) {
            return state.stored(saga, effects);
        }
        Long tokenBefore = saga.turn().tokenBefore();
        List<LockName> acquired = state.locks().held().byHolder().get(new LockHolder.Transaction(saga.id())).stream()
                .filter(name -> tokenBefore != null
                        && Objects.requireNonNull(state.locks().find(name)).token() > tokenBefore)
                .toList();
        Active suspended = saga.withEvent(saga.turn().suspendedAt(state.now()), TransactionEvent.Kind.SUSPENDED);
        return LockGrants.releaseAndGrant(state, acquired, List.of()).stored(suspended, effects);
    }

    /**
     * Returns the suspended saga without the branches of its cancelled turn. A step that an operator has resolved stays, because its
     * participant must not cancel it again. It loses its vote, so that no commit includes it.
     */
    static Active withoutCancelledBranches(Active saga) {
        Turn turn = saga.turn();
        if (!turn.isCancelled()) {
            return saga;
        }
        Branches kept = new Branches(saga.branches()
                        .filter(branch ->
                                !turn.owns(branch.id()) || (branch.isStep() && branch.state() == BranchState.RESOLVED)))
                .map(branch -> turn.owns(branch.id()) ? branch.withoutVote() : branch);
        List<String> removed = saga.branches().filter(branch -> kept.find(branch.id()) == null).stream()
                .map(branch -> branch.id().value())
                .toList();
        return saga.with(kept, saga.timeline().withoutEventsIfFull(removed));
    }

    /** Whether the branch belongs to a cancelled turn, or arrives after the cancellation of a later one. It never commits. */
    static boolean isStale(Active saga, BranchId branch) {
        Turn turn = saga.storedTurn();
        if (turn == null || turn.lastCancelled() == 0) {
            return false;
        }
        int number = TurnPrefix.turnOf(branch);
        Branch listed = saga.branches().find(branch);
        boolean isKept = number < turn.lastCancelled() && listed != null && listed.state() != BranchState.RESOLVED;
        return number > 0 && number <= turn.lastCancelled() && !isKept;
    }

    /** Whether a request with these branches comes from a cancelled turn, and so must not decide or change the saga. */
    static boolean isFromCancelledTurn(
            CoordinatorState state, @Nullable GlobalTransaction transaction, List<BranchSpec> listed) {
        if (transaction == null || !transaction.isSaga() || !state.nodes().canCancelTurns()) {
            return false;
        }
        return listed.stream().map(BranchSpec::branch).anyMatch(branch -> switch (transaction) {
            case Active saga -> isStale(saga, branch);
            case Aborting aborting -> false;
            case Aborted aborted -> false;
            case Decided committed ->
                TurnPrefix.turnOf(branch) > 0 && committed.branches().find(branch) == null;
        });
    }
}
