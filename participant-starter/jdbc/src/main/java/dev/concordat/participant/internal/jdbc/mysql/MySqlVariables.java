package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.SessionVariables;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The user and system variables, the role and the database of a session in MySQL or MariaDB. */
final class MySqlVariables implements SessionVariables {

    private static final int COLUMNS_PER_NAME = 4;

    @Override
    public boolean isCustom(String name) {
        return name.startsWith("@");
    }

    @Override
    public boolean areTransactional() {
        return false;
    }

    @Override
    public Map<String, String> read(Connection connection, Set<String> names) throws SQLException {
        String sql = names.stream()
                .map(name -> "%1$s, hex(%1$s), charset(%1$s), collation(%1$s)".formatted(expression(name)))
                .collect(Collectors.joining(", ", "select ", ""));
        return Sql.query(connection, sql, row -> {
            row.next();
            Map<String, String> values = new HashMap<>();
            for (String name : names) {
                values.put(name, value(name, row, values.size() * COLUMNS_PER_NAME + 1));
            }
            return values;
        });
    }

    private String expression(String name) {
        return switch (name) {
            case SCHEMA -> "coalesce(database(), '')";
            case ROLE -> "coalesce(current_role(), 'NONE')";
            default -> isCustom(name) ? name : "@@session." + name;
        };
    }

    /** A hexadecimal literal keeps the type and collation, and reads the same in every SQL mode. */
    private static String value(String name, ResultSet row, int column) throws SQLException {
        Object value = row.getObject(column);
        if (value == null) {
            return UNSET;
        }
        if (name.equals(SCHEMA) || name.equals(ROLE)) {
            String text = row.getString(column);
            // MySQL quotes its roles, and MariaDB does not.
            return name.equals(ROLE) && (text.equals("NONE") || text.contains("`@`"))
                    ? text
                    : MySqlDatabase.quoted(text);
        }
        return value instanceof Number || value instanceof Boolean
                ? row.getString(column)
                : "_%s x'%s' collate `%s`"
                        .formatted(row.getString(column + 2), row.getString(column + 1), row.getString(column + 3));
    }

    @Override
    public void write(Connection connection, Map<String, String> values) throws SQLException {
        Map<String, String> remaining = new HashMap<>(values);
        // The role may be what grants access to the database.
        if (remaining.containsKey(ROLE)) {
            MySqlDatabase.execute(connection, "set role " + remaining.remove(ROLE));
        }
        if (remaining.containsKey(SCHEMA)) {
            MySqlDatabase.execute(connection, "use " + remaining.remove(SCHEMA));
        }
        if (!remaining.isEmpty()) {
            MySqlDatabase.execute(
                    connection,
                    remaining.entrySet().stream()
                            .map(entry -> expression(entry.getKey()) + " = " + entry.getValue())
                            .collect(Collectors.joining(", ", "set ", "")));
        }
    }
}
