package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.OutcomeMarker;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the outcome for an inquiry about an in-doubt branch. An inquiry can cause an abort but never a commit. While
 * a transaction can still be decided, abort is returned only after it is in the log (I7).
 */
final class InquiryRules {

    private InquiryRules() {}

    static Transition inquireExpired(CoordinatorState state, Command.InquireExpired command) {
        GlobalTransaction existing = state.find(command.id());
        if (existing != null) {
            return withOutcome(state, outcomeOf(state, existing, command.branch(), null));
        }
        return switch (state.refusalOfUnknown(command.id())) {
            case null -> {
                Decided aborted = Aborting.decide(
                        Header.withoutBegin(command.id(), null).withOrigin(command.origin()),
                        AbortReason.IN_DOUBT_INQUIRY,
                        command.branch().value(),
                        Branches.NONE,
                        Timeline.EMPTY,
                        state.now());
                Transition stored = DecisionRules.storeDecision(state, aborted);
                yield new Transition(stored.state(), new Reply.InquiryOutcome(Outcome.ABORT), stored.effects());
            }
            case Rejection.OutcomeForgotten forgotten -> withOutcome(state, Outcome.ABORT);
            // It may have committed before the restore. The outcome is unknown, so it stays pending (R6).
            case Rejection.OutcomeLost lost -> withOutcome(state, Outcome.PENDING);
            case Rejection rejection -> state.rejected(rejection);
        };
    }

    static Outcome outcomeOf(
            CoordinatorState state,
            GlobalTransaction transaction,
            BranchId branch,
            @Nullable ParticipantName participant) {
        Branch listed = transaction.branches().find(branch);
        if (transaction instanceof Active saga && TurnCancellation.isStale(saga, branch)) {
            Aborting turn = saga.cancellation();
            return listed != null && turn != null && mustWait(turn, listed) ? Outcome.PENDING : Outcome.ABORT;
        }
        if (listed == null || (participant != null && !listed.participant().equals(participant))) {
            // No branch can join a decision. A long saga's steps are enlisted before their work.
            boolean mayJoin = transaction instanceof Active active
                    && (active.header().kind() != TransactionKind.LONG_SAGA || active.admitsPrepared(branch, state));
            return mayJoin || !OlderIdRules.presumesAbort(state, transaction) ? Outcome.PENDING : Outcome.ABORT;
        }
        if (!(transaction instanceof Decided decided) || mustWait(decided, listed)) {
            return Outcome.PENDING;
        }
        boolean commits = listed.orderAfter(decided.decision()) == Decision.COMMIT && !hasNothingToCommit(listed);
        return commits ? Outcome.COMMIT : Outcome.ABORT;
    }

    /**
     * Whether the initiator has accepted an execution that only read. Work that is in doubt under its id is then that of a
     * duplicate, whose response was discarded. An outcome marker is listed as read-only too, and exists to receive the commit.
     */
    private static boolean hasNothingToCommit(Branch branch) {
        return branch.vote() == Vote.READ_ONLY && !OutcomeMarker.isMarker(branch.id());
    }

    /** Whether the branch is a step that waits for its turn or for an operator, which no inquiry may bypass (R15). */
    private static boolean mustWait(Decided decided, Branch branch) {
        return decided instanceof Undelivered open && branch.awaitsCancel(open.decision()) && !open.isDue(branch);
    }

    private static Transition withOutcome(CoordinatorState state, Outcome outcome) {
        return new Transition(state, new Reply.InquiryOutcome(outcome), List.of());
    }
}
