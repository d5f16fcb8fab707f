package dev.concordat.participant.spi;

import dev.concordat.protocol.AbortResult;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link ParticipantResource#rollback}.
 *
 * @param detail an explanation, which the coordinators show to the operator
 */
public record RollbackOutcome(AbortResult result, @Nullable String detail) {

    /** The branch is durably rolled back, and late work for it is rejected. */
    public static RollbackOutcome done() {
        return new RollbackOutcome(AbortResult.DONE, null);
    }

    /** The branch cannot be rolled back now, and the order must be repeated. */
    public static RollbackOutcome retry(String reason) {
        return new RollbackOutcome(AbortResult.RETRY, reason);
    }
}
