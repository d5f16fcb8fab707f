package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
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
            return withOutcome(state, outcomeOf(existing, command.branch(), null));
        }
        return switch (state.refusalOfUnknown(command.id())) {
            case null -> {
                Decided aborted = Aborting.decide(
                        Header.withoutBegin(command.id(), null),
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

    static Outcome outcomeOf(GlobalTransaction transaction, BranchId branch, @Nullable ParticipantName participant) {
        return switch (transaction) {
            case Active active -> Outcome.PENDING;
            case Decided decided ->
                switch (decided.decision()) {
                    // A branch outside the commit decision can no longer join it. The same holds for another
                    // participant's branch that has the same id as a committed one.
                    case COMMIT ->
                        belongsTo(decided.branches().find(branch), participant) ? Outcome.COMMIT : Outcome.ABORT;
                    case ABORT -> Outcome.ABORT;
                };
        };
    }

    private static boolean belongsTo(@Nullable Branch branch, @Nullable ParticipantName participant) {
        return branch != null && (participant == null || branch.participant().equals(participant));
    }

    private static Transition withOutcome(CoordinatorState state, Outcome outcome) {
        return new Transition(state, new Reply.InquiryOutcome(outcome), List.of());
    }
}
