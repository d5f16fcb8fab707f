package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.TransactionEvent;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.internal.CallCount;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.util.stream.Stream;

/** Explains to a caller why its transaction is aborted. */
final class AbortProblems {

    /** A call without the context has committed on its own, so this must not claim that nothing took effect. */
    static final String CALLS_ROLLED_BACK = "The calls that carried the context are rolled back.";

    private static final String REPEAT = " Repeat them in a new transaction.";

    private static final String REFUSED = AbortReason.VOTE_REFUSED.wireName() + ": ";

    private AbortProblems() {}

    /** Returns the problem for an initiator that lists its branches. */
    static ProblemException of(GlobalTransaction aborted, AbortReason reason) {
        return problem(
                aborted,
                reason,
                cause(aborted, reason)
                        + ": none of its work will take effect; do the work again in a new transaction.");
    }

    /** Returns the problem for a plain REST caller, which knows neither branches nor receipts. */
    static ProblemException forCalls(GlobalTransaction aborted, AbortReason reason) {
        String detail = detailOf(aborted, reason);
        String cause = detail.startsWith(REFUSED) ? detail.substring(REFUSED.length()) : cause(aborted, reason);
        String remedy = REPEAT;
        if (cause.startsWith(ReceiptsHeader.MISMATCH_PREFIX)) {
            cause = ReceiptsHeader.MISMATCH_PREFIX + "a service holds writes of a call that failed, was repeated or was"
                    + " lost, and cannot separate them from those of the other calls";
        } else if (detail.startsWith(REFUSED) && !cause.startsWith(CallCount.MISMATCH_PREFIX)) {
            cause = "A service refused: " + cause;
            remedy = " A new transaction can succeed only if that cause has passed.";
        }
        return problem(aborted, reason, cause + ". " + CALLS_ROLLED_BACK + remedy);
    }

    static ProblemException problem(GlobalTransaction aborted, AbortReason reason, String detail) {
        return Problem.TRANSACTION_ABORTED
                .because(detail)
                .withTransaction(aborted.id())
                .withReason(reason);
    }

    private static String cause(GlobalTransaction aborted, AbortReason reason) {
        return switch (reason) {
            case VOTE_REFUSED -> refusalOf(aborted);
            case PARTICIPANT_UNREACHABLE -> "A participant could not be reached for its vote";
            case PREPARE_TIMEOUT -> "A participant gave no usable vote in time";
            case DEADLINE_PASSED -> "Its deadline had passed";
            case REQUESTED -> "An abort was requested earlier";
            case IN_DOUBT_INQUIRY -> "A participant timed out waiting for the commit";
            case DEADLOCK -> "It was chosen as the victim of a " + detailOf(aborted, reason);
        };
    }

    /** Includes the cause, by which a client knows whether the work can be retried. A mismatch of receipts keeps its prefix. */
    private static String refusalOf(GlobalTransaction aborted) {
        String detail = detailOf(aborted, AbortReason.VOTE_REFUSED);
        if (!detail.startsWith(REFUSED)) {
            return "A participant refused";
        }
        String cause = detail.substring(REFUSED.length());
        return cause.startsWith(ReceiptsHeader.MISMATCH_PREFIX) ? cause : "A participant refused (" + cause + ")";
    }

    /** Returns the detail of the decision, which starts with the reason. A summary has only that. */
    private static String detailOf(GlobalTransaction aborted, AbortReason reason) {
        return aborted.timeline().events().stream()
                .filter(event -> event.kind() == TransactionEvent.Kind.ABORT_DECIDED)
                .flatMap(event -> Stream.ofNullable(event.detail()))
                .findFirst()
                .orElse(reason.wireName());
    }
}
