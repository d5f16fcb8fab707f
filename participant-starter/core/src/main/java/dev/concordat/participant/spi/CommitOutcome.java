package dev.concordat.participant.spi;

import dev.concordat.protocol.CommitResult;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link ParticipantResource#commit}.
 *
 * @param detail an explanation, which the coordinators show to the operator
 */
public record CommitOutcome(CommitResult result, @Nullable String detail) {

    /** The branch is durably committed. */
    public static CommitOutcome done() {
        return new CommitOutcome(CommitResult.DONE, null);
    }

    /** The branch cannot be committed now, and the order must be repeated. */
    public static CommitOutcome retry(String reason) {
        return new CommitOutcome(CommitResult.RETRY, reason);
    }

    /** The branch is unknown or was rolled back (a heuristic outcome), so an operator must check the data. */
    public static CommitOutcome hazard(String reason) {
        return new CommitOutcome(CommitResult.HAZARD, reason);
    }
}
