package dev.concordat.participant.internal.feature.onephase;

import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/** Refers the caller to the database, because no coordinator has a record of a one-phase commit. */
final class UnknownOnePhaseOutcomeException extends UnknownOutcomeException {

    private static final long serialVersionUID = 1L;

    private final String detail;

    UnknownOnePhaseOutcomeException(TransactionId transaction, String detail, @Nullable Throwable cause) {
        super(transaction, detail, cause);
        this.detail = detail;
    }

    @Override
    public String getMessage() {
        return "Global transaction " + transaction() + ": " + detail + ". The coordinators have no record of it."
                + " Before you retry the work, query this service's database: SELECT kind FROM concordat_fence"
                + " WHERE transaction_id = '" + transaction() + "' returns 'work' if it has committed.";
    }
}
