package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import java.sql.Connection;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recognizes a DataSource whose account may only read. It can have no prepared branches, so it needs no fence and no phase two. */
final class ReadOnlyAccounts {

    private static final Logger LOG = LoggerFactory.getLogger(ReadOnlyAccounts.class);

    private final Dialects dialects = new Dialects();

    /** Whether the account may select from a table of the application, and change none. */
    boolean mayOnlyRead(DatabaseEntry entry) {
        return test(entry, SnapshotSql::mayOnlyRead);
    }

    /** Whether a participant that writes has also set up the database. Otherwise the account is more likely to lack its grants. */
    boolean isConfirmed(DatabaseEntry entry) {
        return test(entry, (sql, connection) -> sql.mayOnlyRead(connection) && sql.isSetUp(connection))
                && entry.database().refresh()
                && entry.database()
                        .metadata()
                        .filter(metadata -> metadata.database().hasStableTag())
                        .isPresent();
    }

    @FunctionalInterface
    private interface Check {
        boolean test(SnapshotSql sql, Connection connection) throws SQLException;
    }

    /** The usual startup checks report a database that is unreachable or unsupported. */
    private boolean test(DatabaseEntry entry, Check check) {
        try (Connection connection = entry.connections().dataSource().getConnection()) {
            return check.test(dialects.of(connection).snapshots(), connection);
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Could not list the privileges of a DataSource, dataSource={}", entry.source(), e);
            return false;
        }
    }
}
