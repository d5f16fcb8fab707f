package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.TransactionEvent;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.CallCount;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Explains to a caller why its transaction is aborted. */
final class AbortProblems {

    /** Only the caller knows whether all its calls have participated, so this claims no more and advises no repeat. */
    static final String CALLS_DISCARDED =
            "No call that participated is committed. Any other call, such as one to a service"
                    + " without the starter, keeps its writes.";

    private static final String CHECK_WRITES =
            " No call that participated is committed. Check the data of the services: a second attempt could write twice.";
    private static final String REPEAT =
            " The calls that you counted are rolled back. If you made no other writes, repeat them in a new transaction.";

    private AbortProblems() {}

    /** Returns the problem for a request without a count, usually from an initiator that lists its branches. */
    static ProblemException of(GlobalTransaction aborted, AbortReason reason) {
        return reportedCalls(aborted) > 0
                        || refusalText(aborted, reason)
                                .filter(AbortPrefix.CALL_COUNT::isAtStartOf)
                                .isPresent()
                ? forCalls(aborted, reason, null)
                : problem(
                        aborted,
                        reason,
                        cause(aborted, reason)
                                + ": none of its branches will take effect, so their work needs a new transaction.");
    }

    /**
     * Returns the problem for a plain REST caller, which knows neither branches nor receipts.
     *
     * @param expected the count in its commit, or null for another request
     */
    static ProblemException forCalls(GlobalTransaction aborted, AbortReason reason, @Nullable Integer expected) {
        Optional<String> refusal = refusalText(aborted, reason);
        String cause = refusal.orElseGet(() -> cause(aborted, reason));
        String remedy =
                expected != null && expected > 0 && expected == reportedCalls(aborted) ? REPEAT : " " + CALLS_DISCARDED;
        if (AbortPrefix.CALL_COUNT.isAtStartOf(cause)) {
            remedy = cause.endsWith(CallCount.WRITES_REMAIN) ? CHECK_WRITES : " " + CALLS_DISCARDED;
        } else if (AbortPrefix.LOST_CALL.isAtStartOf(cause)) {
            cause = AbortPrefix.LOST_CALL.format("a service holds writes of a call that failed, was repeated or was"
                    + " lost, and cannot separate them from those of the other calls");
        } else if (refusal.isPresent()) {
            cause = "A service refused: " + cause;
            remedy = " " + CALLS_DISCARDED + " A new transaction can succeed only if that cause has passed.";
        } else if (reason == AbortReason.VOTE_REFUSED && aborted.timeline().isSummary()) {
            cause = "A service refused, or the number of calls was wrong";
        }
        return problem(aborted, reason, cause + "." + remedy);
    }

    /** Returns a lower bound, because a long timeline omits calls, and a summary has none. */
    private static long reportedCalls(GlobalTransaction aborted) {
        return aborted.timeline().events().stream()
                .filter(event -> event.kind() == TransactionEvent.Kind.CALL_REPORTED)
                .count();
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
            case PARTICIPANT_UNREACHABLE ->
                subject(AbortDescriptions.unreachableParticipant(aborted)) + " could not be reached for its vote";
            case PREPARE_TIMEOUT ->
                subject(AbortDescriptions.silentParticipants(aborted)) + " gave no usable vote in time";
            case DEADLINE_PASSED -> deadlineOf(aborted);
            case REQUESTED -> "An abort was requested earlier";
            case IN_DOUBT_INQUIRY -> "A participant timed out waiting for the commit";
            case DEADLOCK -> "It was chosen as the victim of a " + AbortDescriptions.detailOf(aborted, reason);
        };
    }

    private static String deadlineOf(GlobalTransaction aborted) {
        String detail = AbortDescriptions.detailOf(aborted, AbortReason.DEADLINE_PASSED);
        return AbortPrefix.INITIATOR_SILENT.find(detail).orElse("Its deadline had passed");
    }

    /** Includes the cause, by which a client knows whether the work can be retried. A mismatch of receipts keeps its prefix. */
    private static String refusalOf(GlobalTransaction aborted) {
        String refuser = subject(AbortDescriptions.refusingParticipants(aborted));
        return refusalText(aborted, AbortReason.VOTE_REFUSED)
                .map(cause -> AbortPrefix.LOST_CALL.isAtStartOf(cause) ? cause : refuser + " refused (" + cause + ")")
                .orElse(refuser + " refused");
    }

    /** Returns the stored cause of a refusal; empty for another reason, and for a summary. */
    private static Optional<String> refusalText(GlobalTransaction aborted, AbortReason reason) {
        return AbortPrefix.VOTE_REFUSED.parse(AbortDescriptions.detailOf(aborted, reason));
    }

    private static String subject(String participants) {
        return participants.isEmpty() ? "A participant" : "Participant " + participants;
    }
}
