package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a new branch could be prepared and finished. Implementations are thread-safe and must be cheap,
 * because the check runs for every branch.
 */
@FunctionalInterface
public interface AdmissionCheck {

    /** Returns the reason why no branch of the transaction may begin now, with a remedy; null if one may. */
    @Nullable
    String refusal(BranchScope scope);
}
