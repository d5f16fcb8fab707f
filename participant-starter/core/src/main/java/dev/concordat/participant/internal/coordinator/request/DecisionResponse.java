package dev.concordat.participant.internal.coordinator.request;

import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.TurnPrefix;

/**
 * A coordinator's response to a commit or abort request, as defined in contract.md 2.
 *
 * @param status the HTTP status
 * @param type the problem type; empty if the response is not a problem
 * @param transactionStatus the transaction's status; empty if the response is a problem
 * @param reason the abort reason; empty if none is given
 * @param detail human-readable explanation
 */
public record DecisionResponse(int status, String type, String transactionStatus, String reason, String detail) {

    private static final int OK = 200;
    private static final int CONFLICT = 409;
    private static final int GONE = 410;

    /** Interprets the response as a decision. */
    public CommitReply toReply() {
        if (status == OK) {
            return switch (transactionStatus) {
                case "committed", "committing" -> new CommitReply.Committed(transactionStatus.equals("committed"));
                case "aborted", "aborting" ->
                    new CommitReply.Aborted(reason.isEmpty() ? AbortCode.REQUESTED.wireName() : reason);
                default -> new CommitReply.Unknown("the response has no status");
            };
        }
        String slug = ProblemType.slugOf(type);
        if (status == CONFLICT && slug.equals("transaction-aborted")) {
            return AbortPrefix.LOST_CALL
                    .parse(detail)
                    .map(mismatch -> new CommitReply.Aborted(AbortPrefix.LOST_CALL.code(), mismatch))
                    .orElseGet(() -> new CommitReply.Aborted(
                            reason.isEmpty() ? "unknown" : reason, detail.isEmpty() ? null : detail));
        }
        if (status == CONFLICT && slug.equals(TurnPrefix.CANCELLED)) {
            return new CommitReply.Aborted(slug, detail);
        }
        if (status == CONFLICT && slug.equals("transaction-committed")) {
            return new CommitReply.Committed(false);
        }
        String description = status + " " + type + " " + detail;
        // A conflict means that the transaction was decided with other branches, and 410 that it may have been.
        boolean inconclusive = status == CONFLICT || status == GONE || !RequestResult.isCoordinatorProblem(type);
        if (inconclusive) {
            return new CommitReply.Unknown(description);
        }
        return slug.equals(AbortHeader.TOO_LARGE)
                ? new CommitReply.NothingDecided(slug, detail + " A TCC try under a lock counts as two branches")
                : new CommitReply.NothingDecided(CommitReply.NothingDecided.REJECTED, description);
    }
}
