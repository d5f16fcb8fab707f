package dev.concordat.participant.internal.jdbc.connection;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Sets a connection up for an operation, in place of {@link StatementPlan}. */
@FunctionalInterface
public interface Preparation {

    /** {@code sql} is the text that is sent next, if there is one and it is known. */
    void before(@Nullable String sql) throws SQLException;
}
