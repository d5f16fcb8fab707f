package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.SnapshotHeader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the snapshot of the database that a connection has reached, or fails the read with the reason why it has none. Thread-safe. */
public final class SnapshotLookup {

    private final ParticipantName participant;
    private final Dialects dialects;
    private final Map<String, SnapshotSession> sessions = new ConcurrentHashMap<>();

    public SnapshotLookup(ParticipantName participant, Dialects dialects) {
        this.participant = participant;
        this.dialects = dialects;
    }

    /** Returns the live map of the snapshots that this instance holds open, by handle. */
    public Map<String, SnapshotSession> sessions() {
        return sessions;
    }

    /** Returns the dialect's handle of the snapshot. */
    String handle(BranchScope scope, Connection connection) throws SQLException {
        List<SnapshotHeader.Handle> own = scope.snapshot().orElseThrow().handlesOf(participant);
        if (own.isEmpty()) {
            throw SnapshotGuard.reject(
                    scope,
                    "participant '" + participant + "' is not in the snapshot. It must be named in the"
                            + " method's snapshot attribute, and consent with concordat.participant.snapshots=true");
        }
        ConnectionMetadata metadata = dialects.metadata(connection);
        String prefix = SnapshotSession.handlePrefix(metadata);
        for (SnapshotHeader.Handle handle : own) {
            if (handle.value().startsWith(prefix)) {
                return handle.value().substring(prefix.length());
            }
        }
        if (metadata.standby()) {
            throw SnapshotGuard.reject(
                    scope, describe(metadata) + " is a replica, which cannot serve a snapshot. Read from the primary");
        }
        throw SnapshotGuard.unavailable(
                scope,
                describe(metadata) + " has restarted, failed over or been added since the snapshot was taken,"
                        + " or this connection has reached a replica. Read from the primary",
                null);
    }

    /** Returns the session that executes statements in place of the connection. */
    SnapshotSession session(BranchScope scope, Connection connection) throws SQLException {
        ConnectionMetadata metadata = dialects.metadata(connection);
        SnapshotSession session = sessions.get(SnapshotSession.handlePrefix(metadata) + handle(scope, connection));
        if (session == null) {
            throw SnapshotGuard.unavailable(
                    scope,
                    "the snapshot of " + describe(metadata)
                            + " is released, or held by another instance that this call could not reach",
                    null);
        }
        return session;
    }

    private String describe(ConnectionMetadata metadata) {
        return "database '" + metadata.name() + "' of " + participant;
    }

    /** Fails the read because its snapshot cannot be used, and returns the exception to throw. */
    BranchRefusedException lost(BranchScope scope, SQLException cause) {
        return SnapshotGuard.unavailable(
                scope,
                participant + " cannot read its snapshot. Its database or the instance that took the"
                        + " snapshot may have restarted or failed over: " + cause.getMessage(),
                cause);
    }

    /** Fails the read because data is not from the snapshot, and returns the exception to throw. */
    BranchRefusedException violated(BranchScope scope, SnapshotSql.Violation violation) {
        String detail = "in " + participant + ", " + violation.getMessage();
        return violation.isRetryable()
                ? SnapshotGuard.unavailable(scope, detail, null)
                : SnapshotGuard.reject(scope, detail);
    }
}
