package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a connection must have in common with the one that it replaces after a wait. */
record ConnectionSettings(
        @Nullable String catalog, @Nullable String schema, int isolation, int networkTimeout) {

    /** Reads the settings of a connection that has no work, and leaves no transaction open. */
    static ConnectionSettings of(BorrowedConnection borrowed) throws SQLException {
        Connection connection = borrowed.connection();
        return BorrowedConnection.inAutoCommit(
                connection,
                // The schema comes first: a lazy connection reports defaults until it is fetched.
                () -> {
                    String schema = connection.getSchema();
                    return new ConnectionSettings(
                            connection.getCatalog(),
                            schema,
                            borrowed.getTransactionIsolation(),
                            connection.getNetworkTimeout());
                });
    }

    /** Returns false if the replacement leads to another catalog or schema. */
    boolean applyTo(BorrowedConnection replacement) throws SQLException {
        ConnectionSettings found = of(replacement);
        if (found.isolation != isolation) {
            replacement.setTransactionIsolation(isolation);
        }
        if (found.networkTimeout != networkTimeout) {
            replacement.setNetworkTimeout(networkTimeout);
        }
        return Objects.equals(found.catalog, catalog) && Objects.equals(found.schema, schema);
    }
}
