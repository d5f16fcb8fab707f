package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.Conversation.Call;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The enlistment of one call in a held transaction. */
final class CallEnlistment implements HeldEnlistment {

    private final HeldTransaction held;
    private final BranchScope scope;
    private final Call call;
    private final int initialDeferredCount;
    private boolean started;
    private volatile boolean mayHaveWritten;
    private @Nullable String savepoint;

    /** {@code initialDeferredCount} is the number of units of work whose callbacks were deferred before this call. */
    CallEnlistment(HeldTransaction held, BranchScope scope, Call call, int initialDeferredCount) {
        this.held = held;
        this.scope = scope;
        this.call = call;
        this.initialDeferredCount = initialDeferredCount;
    }

    BranchScope scope() {
        return scope;
    }

    Call call() {
        return call;
    }

    int initialDeferredCount() {
        return initialDeferredCount;
    }

    /**
     * Records where a unit of work began. A failed call is rolled back to where its first one did.
     *
     * @param readOnly whether the database rejects the writes of this work
     */
    void recordStart(@Nullable String startSavepoint, boolean readOnly) {
        if (!readOnly) {
            mayHaveWritten = true;
        }
        if (!started) {
            started = true;
            savepoint = startSavepoint;
            held.conversation().markSavepoint(call);
        }
    }

    /** Draws the receipt of this execution, which its response reports. It is zero if the execution cannot have written. */
    long drawReceipt() {
        long receipt = ThreadLocalRandom.current().nextLong();
        return mayHaveWritten
                        && !scope.enlistments().areReceiptsWaived()
                        && scope.branches().local().recordReceipt(held.key().branch(), receipt)
                ? receipt
                : 0;
    }

    boolean hasBegun() {
        return started;
    }

    /** Returns the savepoint at which the call began; null if it began the whole transaction. */
    @Nullable
    String savepoint() {
        return savepoint;
    }

    @Override
    public void end(Outcome outcome) {
        held.leave(this, outcome);
    }

    @Override
    public VoteResult vote() {
        held.leave(this, Outcome.KEPT);
        OnePhaseCommit.of(scope).ifPresent(state -> held.transaction().allowOnePhase(state));
        VoteOutcome result = held.vote();
        if (held.conversation().isStopped()) {
            scope.branches().setRollbackOnly(AbortCode.PARTICIPANT_UNREACHABLE, HeldState.Stopped.REASON);
        }
        if (result.vote() == Vote.REFUSED) {
            String refused =
                    "branch " + held.key().branch() + " of " + scope.branches().participant() + " refused: ";
            scope.branches()
                    .setRollbackOnly(new AbortCause(
                            AbortCode.VOTE_REFUSED,
                            refused + held.voteFailure().orElse(result.detail()),
                            refused + result.detail()));
        }
        boolean hasCalls = held.conversation().hasIncomingCalls();
        return new VoteResult(held.key().branch(), result.vote(), result.detail(), hasCalls);
    }

    @Override
    public Optional<BranchId> writableBranch() {
        return mayHaveWritten ? Optional.of(held.key().branch()) : Optional.empty();
    }

    @Override
    public boolean isAbandoned() {
        return held.isRestartable();
    }
}
