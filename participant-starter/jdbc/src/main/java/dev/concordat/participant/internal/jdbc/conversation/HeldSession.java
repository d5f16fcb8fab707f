package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;

/** The session of a held transaction, which must suit all work that joins it. Thread-safe. */
final class HeldSession {

    private final SessionState state;
    private final SessionProfile profile;
    private final int isolation;
    private final int ordinal;
    private final AtomicInteger schemaChanges = new AtomicInteger();
    private final AtomicInteger verifiedSchemaChanges = new AtomicInteger();

    /** {@code ordinal} distinguishes the sessions that one global transaction holds in one database. */
    HeldSession(SessionState state, SessionProfile profile, int isolation, int ordinal) {
        this.state = state;
        this.profile = profile;
        this.isolation = isolation;
        this.ordinal = ordinal;
    }

    /** Describes the session of the connection that begins a held transaction. */
    static HeldSession of(ApplicationConnection first, SessionProfile profile, int ordinal) throws SQLException {
        return first.requestedIsolation() == 0 && profile.isolation() != 0
                ? new HeldSession(first.session(), profile, profile.isolation(), ordinal)
                : new HeldSession(
                        first.session(),
                        profile.withoutIsolation(),
                        // The caller holds a lock that all work in the database needs.
                        NetworkTimeouts.call(
                                first.borrowed().connection(), Wait.STATUS, first.borrowed()::getTransactionIsolation),
                        ordinal);
    }

    SessionState state() {
        return state;
    }

    SessionProfile profile() {
        return profile;
    }

    int isolation() {
        return isolation;
    }

    int ordinal() {
        return ordinal;
    }

    /** Counts the statements that may have led the session to another schema than that of its profile. */
    AtomicInteger schemaChanges() {
        return schemaChanges;
    }

    /** The value of {@link #schemaChanges} at which the session last had the schema of its profile. */
    AtomicInteger verifiedSchemaChanges() {
        return verifiedSchemaChanges;
    }

    /**
     * Refuses work that asks for a stronger isolation level. The default of another pool counts as a request, unless
     * the application has chosen the held level.
     */
    void checkIsolation(BranchScope scope, int requested, SessionProfile joining) {
        int level = requested == 0 && profile.isolation() != 0 ? joining.isolation() : requested;
        if (level > isolation) {
            throw Guards.refuse(
                    scope.transaction(),
                    "this work asks for the isolation level " + name(level)
                            + ", but earlier work has begun the transaction in"
                            + " this database with " + name(isolation)
                            + ". Declare the stronger level on the first work"
                            + " in the database too, or on the connection pool, or use prepare = ON_RETURN");
        }
    }

    private static String name(int level) {
        return switch (level) {
            case Connection.TRANSACTION_SERIALIZABLE -> "SERIALIZABLE";
            case Connection.TRANSACTION_REPEATABLE_READ -> "REPEATABLE_READ";
            case Connection.TRANSACTION_READ_COMMITTED -> "READ_COMMITTED";
            default -> "READ_UNCOMMITTED";
        };
    }
}
