package dev.concordat.participant.internal.jdbc.lostupdate;

import org.jspecify.annotations.Nullable;

/**
 * Identifies the rows that a table's name leads to.
 *
 * @param session the fingerprint of the database, the login and the settings that the starter has seen
 * @param tenant see {@link ConnectionGuard.Session#tenant}
 */
record Origin(long session, @Nullable String tenant) {

    /** Whether a read from this origin has returned rows that the transaction reaches from the other one. */
    boolean isSameAs(Origin other, TransactionTrace.Moment read, TransactionTrace current) {
        return session == other.session
                && (read.transaction().equals(current) || (tenant != null && tenant.equals(other.tenant)));
    }
}
