package dev.concordat.participant.internal.jdbc.mysql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of a session that can change the result of a query.
 *
 * @param account the user and its role
 * @param hasFixedClock whether {@code SET timestamp} is in effect
 * @param variables by their names in a SET statement
 */
record SessionSettings(String schema, String account, boolean hasFixedClock, Map<String, @Nullable Object> variables) {

    /** The character sets of the client and of results belong to the driver. */
    private static final List<String> SYSTEM_VARIABLES = List.of(
            "block_encryption_mode",
            "character_set_collations",
            "collation_connection",
            "cte_max_recursion_depth",
            "default_collation_for_utf8mb4",
            "default_regex_flags",
            "default_week_format",
            "div_precision_increment",
            "group_concat_max_len",
            "lc_time_names",
            "max_execution_time",
            "max_recursive_iterations",
            "max_sort_length",
            "max_statement_time",
            "old_mode",
            "sql_auto_is_null",
            "sql_mode",
            "sql_select_limit",
            "system_versioning_asof",
            "time_zone",
            "windowing_use_high_precision");

    static SessionSettings of(Connection connection) throws SQLException {
        Map<String, @Nullable Object> variables = new HashMap<>();
        Rows.show(connection, "show session variables", SYSTEM_VARIABLES)
                .forEach((name, value) -> variables.put("@@" + name, value));
        // Connector/J sets the limit for each statement, and remembers what it has set.
        if (PhysicalConnection.find(connection) instanceof PhysicalConnection.ConnectorJ) {
            variables.remove("@@sql_select_limit");
        }
        List<String> row = Rows.first(
                connection,
                "select database(), concat_ws('/', current_user(), current_role()), abs(timestampdiff(second, now(), sysdate())) > 5");
        return new SessionSettings(row.get(0), row.get(1), row.get(2).equals("1"), variables);
    }

    /** Whether a reference such as {@code @@time_zone} has the same value in the session of a snapshot. */
    static boolean isCopied(String reference) {
        return reference.equals("@@version")
                || (reference.startsWith("@@") && SYSTEM_VARIABLES.contains(reference.substring(2)));
    }

    String sqlMode() {
        return String.valueOf(variables.get("@@sql_mode"));
    }

    /** Returns this state with the values that these user variables have in the connection. */
    SessionSettings withUserVariables(Connection connection, Set<String> names) throws SQLException {
        Map<String, @Nullable Object> all = new HashMap<>(variables);
        for (String name : names) {
            String variable = "@" + MySqlDatabase.quoted(name);
            try (PreparedStatement statement = Rows.unfiltered(connection).prepareStatement("select " + variable);
                    ResultSet row = statement.executeQuery()) {
                row.next();
                all.put(
                        variable,
                        row.getObject(1) instanceof Number number
                                ? number
                                : isBinary(row) ? row.getBytes(1) : row.getString(1));
            }
        }
        return new SessionSettings(schema, account, hasFixedClock, all);
    }

    private static boolean isBinary(ResultSet row) throws SQLException {
        return row.getMetaData().getColumnTypeName(1).matches(".*(BLOB|BINARY)");
    }

    /** Sets the variables that differ in a session that has the state {@code current}. */
    void applyTo(Connection session, SessionSettings current) throws SQLException {
        List<String> assignments = new ArrayList<>();
        List<@Nullable Object> parameters = new ArrayList<>();
        variables.forEach((name, value) -> {
            if (!Objects.deepEquals(value, current.variables().get(name))) {
                boolean literal = name.startsWith("@@") && String.valueOf(value).matches("[0-9.]+|DEFAULT");
                assignments.add(name + " = " + (literal ? value : "?"));
                if (!literal) {
                    parameters.add(value);
                }
            }
        });
        if (!assignments.isEmpty()) {
            try (PreparedStatement statement =
                    Rows.unfiltered(session).prepareStatement("set " + String.join(", ", assignments))) {
                for (int i = 0; i < parameters.size(); i++) {
                    statement.setObject(i + 1, parameters.get(i));
                }
                statement.execute();
            }
        }
    }
}
