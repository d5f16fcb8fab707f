package dev.concordat.participant.internal.jdbc.embedded;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * Wraps an embedded in-memory database and rejects every statement inside a global transaction, because its effects
 * would persist regardless of the outcome. Reads are rejected too, since only the database knows whether a statement
 * writes. Outside global transactions the database works as usual.
 */
public final class RefusingDataSource extends DelegatingDataSource {

    private final EmbeddedDatabaseGuard guard;

    /** {@code name} is the name to list in {@code concordat.participant.excluded-data-sources} to exclude it. */
    public RefusingDataSource(DataSource target, String name) {
        super(target);
        this.guard = new EmbeddedDatabaseGuard(name);
    }

    @Override
    public Connection getConnection() throws SQLException {
        return guard.wrap(super.getConnection());
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        return guard.wrap(super.getConnection(username, password));
    }
}
