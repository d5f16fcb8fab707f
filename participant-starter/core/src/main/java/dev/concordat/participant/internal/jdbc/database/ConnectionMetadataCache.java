package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import java.sql.Connection;
import java.sql.SQLException;

/** Finds the database and role of a connection, by one query per physical connection and none per branch. Thread-safe. */
public final class ConnectionMetadataCache {

    private final Dialects dialects = new Dialects();

    /**
     * Returns the connection's metadata, in which {@link ConnectionMetadata#standby} may be out of date.
     *
     * @throws SQLException if the server does not respond or is not a supported product
     */
    public ConnectionMetadata of(Connection connection) throws SQLException {
        return dialects.of(connection).metadata(connection, false);
    }

    /** As {@link #of}, but a standby is queried every time. */
    ConnectionMetadata current(Connection connection) throws SQLException {
        return dialects.of(connection).metadata(connection, true);
    }
}
