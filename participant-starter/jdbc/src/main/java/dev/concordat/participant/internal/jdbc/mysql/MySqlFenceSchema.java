package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.MissingFenceException;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/** Creates the fence table and the database's id. Each statement is idempotent, so instances need no lock. */
final class MySqlFenceSchema {

    /** Returns the id if both tables can be read. */
    static final String PRESENT =
            "select id, (select 1 from " + FenceTable.NAME + " where false) from " + MySqlDatabase.IDENTITY;

    private static final String SCRIPT = "db/participant-mysql/V1__concordat_fence.sql";

    private MySqlFenceSchema() {}

    /** Returns whether anything was missing. */
    static boolean ensure(Connection connection) throws SQLException {
        if (readId(connection, PRESENT).isPresent()) {
            return false;
        }
        try {
            for (String statement : sql().split(";", -1)) {
                if (!statement.isBlank()) {
                    MySqlDatabase.update(connection, statement);
                }
            }
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
            return true;
        } catch (SQLException e) {
            if (MySqlErrors.isTableUnavailable(e) || MySqlErrors.of(e) == MySqlErrors.SERVER_READ_ONLY) {
                throw missing(connection, e);
            }
            throw e;
        }
    }

    /**
     * Whether this user may create the table. The server checks that when it prepares the statement, whereas the privileges in
     * {@code information_schema} omit those of roles.
     */
    static boolean mayCreate(Connection connection) throws SQLException {
        try {
            MySqlDatabase.update(
                    connection, "prepare concordat_probe from 'create table " + FenceTable.NAME + " (id int)'");
        } catch (SQLException e) {
            if (MySqlErrors.isTableUnavailable(e)) {
                return false;
            }
            throw e;
        }
        MySqlDatabase.update(connection, "deallocate prepare concordat_probe");
        return true;
    }

    /** Runs a query for the database's id; empty if a table is missing or may not be read. */
    static Optional<String> readId(Connection connection, String query) throws SQLException {
        if (!isListed(connection)) {
            return Optional.empty();
        }
        try {
            return Sql.query(connection, query, row -> row.next() ? Optional.of(row.getString(1)) : Optional.empty());
        } catch (SQLException e) {
            if (MySqlErrors.isTableUnavailable(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Avoids a failing query before the first start, which the MariaDB driver would log as a warning. */
    private static boolean isListed(Connection connection) throws SQLException {
        return Sql.query(
                connection,
                "select 1 from information_schema.tables where table_schema = database() and table_name = '"
                        + MySqlDatabase.IDENTITY + "'",
                ResultSet::next);
    }

    private static MissingFenceException missing(Connection connection, SQLException cause) throws SQLException {
        return Sql.query(connection, "select current_user(), coalesce(database(), '')", row -> {
            row.next();
            String remedy = "use " + MySqlDatabase.quoted(row.getString(2)) + ";\n" + sql().strip() + "\n"
                    + grants(row.getString(1));
            return new MissingFenceException(row.getString(1), remedy, cause);
        });
    }

    /** Returns the grants that the user, as {@code current_user()} names it, needs on the two tables. */
    static String grants(String user) {
        return "grant select, insert, delete on " + FenceTable.NAME + " to " + account(user) + ";\n"
                + "grant select on " + MySqlDatabase.IDENTITY + " to " + account(user) + ";\n";
    }

    /** Quotes the result of {@code current_user()}. */
    static String account(String user) {
        int at = user.lastIndexOf('@');
        return at < 0
                ? MySqlDatabase.quoted(user)
                : MySqlDatabase.quoted(user.substring(0, at)) + "@" + MySqlDatabase.quoted(user.substring(at + 1));
    }

    /** Returns the script without its comments. */
    private static String sql() {
        return Sql.script(SCRIPT).replaceAll("(?m)^--.*\\R", "");
    }
}
