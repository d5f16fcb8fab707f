package dev.concordat.verification.pools.sessions;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The application code in a {@link Stack}. It acts only on the thread of a running program. */
final class TenantChooser {

    private static final ThreadLocal<@Nullable Step> CHOICE = new ThreadLocal<>();

    private final SessionSql sql;

    TenantChooser(SessionSql sql) {
        this.sql = sql;
    }

    /** Selects the step that each borrowed connection runs first, or none. */
    void use(@Nullable Step step) {
        CHOICE.set(step);
    }

    /** Chooses the tenant, and returns the step that has done so. */
    @Nullable
    Step choose(Connection connection) throws SQLException {
        Step step = CHOICE.get();
        if (step != null) {
            sql.assign(connection, step);
        }
        return step;
    }

    void reset(Connection connection, Step chosen) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.rollback();
            connection.setAutoCommit(true);
        }
        sql.reset(connection, chosen.variable());
    }
}
