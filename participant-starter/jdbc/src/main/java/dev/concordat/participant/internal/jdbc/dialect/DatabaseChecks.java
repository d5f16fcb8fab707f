package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.internal.ReplicationRisk;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;

/** Checks whether one database can participate. A finding that prevents it is an {@link UnfitDatabaseException}. */
public interface DatabaseChecks {

    /** Checks what migrations cannot change: the version, the settings and the privileges that recovery needs. */
    void requireSupported(DatabaseMetaData product) throws SQLException;

    /** Checks that each connection keeps its server session. Called if {@link ConnectionMetadata#pooled} is true. */
    default void requireDedicatedSessions() throws SQLException {}

    /** Queries the current state, in few round trips: this runs every second while branches are prepared. */
    DatabaseStatus check(Gid.Owner owner);

    /** Removes the findings that matter only to a service that needs prepared transactions. */
    default DatabaseStatus withoutPrepareFindings(DatabaseStatus status) {
        return status;
    }

    /** Queries those requirements of {@link #requireSupported} that a running server, or its successor, can stop meeting. */
    default List<Diagnosis> unsupportedSettings() {
        return List.of();
    }

    /** Queries the sessions that receive the writes of a branch before its outcome. */
    default LogReaders logReaders() {
        return LogReaders.NONE;
    }

    /** Queries the settings with which a crash could lose a prepared or committed branch. */
    List<Diagnosis> unflushedCommits();

    /** Queries the replication settings with which a failover could lose a prepared or committed branch. */
    List<ReplicationRisk> replicationRisks();

    /** Runs the checks that are made once, after the migrations, and logs what is risky but allowed. */
    default void checkOnce(String source) {}
}
