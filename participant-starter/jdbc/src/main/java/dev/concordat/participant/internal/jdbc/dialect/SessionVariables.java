package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;

/**
 * Reads and writes what SQL can set in one session: its settings, user variables, role and schema. Names are in lower case and
 * need no escaping. A value is SQL text from {@link #read}, which {@link #write} accepts in any session of the server.
 */
public interface SessionVariables {

    /** The search path, or the database that {@code USE} selects. */
    String SCHEMA = "search_path";

    String ROLE = "role";

    /** The value that resets a custom variable. */
    String UNSET = "NULL";

    /** Whether applications define a variable of this name, as they do for their tenant. */
    boolean isCustom(String name);

    /** Whether the variable selects the schema or the role, which need no declaration to identify a tenant. */
    default boolean selectsSchemaOrRole(String name) {
        return name.equals(SCHEMA) || name.equals(ROLE);
    }

    /** Whether a rollback undoes a change. Such a product also has no function that reports on the previous statement. */
    boolean areTransactional();

    /** Reads at least one variable. Leaves no transaction open that was not open before. */
    Map<String, String> read(Connection connection, Set<String> names) throws SQLException;

    /** Sets at least one variable for the session. Requires auto-commit mode if they {@link #areTransactional}. */
    void write(Connection connection, Map<String, String> values) throws SQLException;

    /** Sets variables in a held transaction. They end with it if they {@link #areTransactional}. */
    default void writeInHeld(Connection connection, Map<String, String> values) throws SQLException {
        write(connection, values);
    }

    /** Whether a part of an earlier statement may still run, and would then see new values: a cursor or a deferred trigger. */
    default boolean hasUnfinishedWork(Connection connection) throws SQLException {
        return false;
    }

    /** Returns the custom variables that the database's row-level security may read. */
    default Set<String> readByPolicies(Connection connection) throws SQLException {
        return Set.of();
    }
}
