package dev.concordat.verification.pools.sessions;

import dev.concordat.verification.pools.Server;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A database with three schemas that each have a table {@code item}, and the SQL of its product. */
final class SessionSql {

    final Database database;
    private final boolean postgres;
    private final List<String> schemas;

    SessionSql(Server server) throws SQLException {
        database = server.createDatabase();
        postgres = server == Server.POSTGRESQL;
        String main = postgres ? "public" : database.name();
        schemas = List.of(main, main + "_1", main + "_2");
        try (Connection connection = database.connect()) {
            for (String schema : schemas.subList(1, schemas.size())) {
                if (postgres) {
                    execute(connection, "create schema " + schema);
                } else {
                    MySqlServer.shared()
                            .execute(
                                    "create database " + schema, "grant all on " + schema + ".* to " + database.user());
                }
            }
            for (String schema : schemas) {
                execute(
                        connection,
                        "create table " + schema
                                + ".item (id serial primary key, line int not null, tenant varchar(20))");
            }
        }
    }

    /** Calls the getter that the driver does not ignore. Connector/J has none that follows {@code USE}. */
    String currentSchema(Connection connection) throws SQLException {
        if (postgres) {
            return connection.getSchema();
        }
        return MySqlServer.shared().isMariaDb() ? connection.getCatalog() : "";
    }

    private String schema(int value) {
        return schemas.get(value);
    }

    String name(Variable variable) {
        return switch (variable) {
            case TENANT -> postgres ? "app.tenant" : "@tenant";
            case NOTE -> postgres ? "app.note" : "@note";
            case TIME_ZONE -> postgres ? "timezone" : "time_zone";
            case SCHEMA -> "search_path";
        };
    }

    /** Returns the expression that reads the variable. PostgreSQL resets a custom setting to empty, and not to null. */
    String read(Variable variable) {
        return switch (variable) {
            case TENANT, NOTE ->
                postgres
                        ? "coalesce(current_setting('" + name(variable) + "', true), '')"
                        : "coalesce(convert(" + name(variable) + " using ascii), '')";
            case TIME_ZONE -> postgres ? "current_setting('timezone')" : "@@time_zone";
            case SCHEMA -> postgres ? "current_schema()" : "database()";
        };
    }

    /** Returns the expression that reads the isolation level of a statement. */
    String isolation() {
        if (postgres) {
            return "current_setting('transaction_isolation')";
        }
        return MySqlServer.shared().isMariaDb() ? "@@tx_isolation" : "@@transaction_isolation";
    }

    private String value(Step step) {
        return switch (step.variable()) {
            case TENANT, NOTE -> "v" + step.value();
            case TIME_ZONE -> (postgres ? "Etc/GMT+%d" : "+0%d:00").formatted(step.value());
            case SCHEMA -> schema(step.value());
        };
    }

    /** Runs a step that {@linkplain Action#assigns assigns}, or calls a setter of the schema. */
    void assign(Connection connection, Step step) throws SQLException {
        String name = name(step.variable());
        if (step.action() == Action.SET_SCHEMA) {
            connection.setSchema(schema(step.value()));
        } else if (step.action() == Action.SET_CATALOG) {
            connection.setCatalog(schema(step.value()));
        } else if (!postgres && step.variable() == Variable.SCHEMA) {
            execute(connection, "use " + schema(step.action() == Action.RESET ? 0 : step.value()));
        } else if (step.action() == Action.RESET) {
            execute(
                    connection,
                    postgres ? "reset " + name : "set " + name + (name.startsWith("@") ? " = null" : " = default"));
        } else if (step.action() == Action.SET_CONFIG) {
            String parameter = step.value() == 1 ? "?" : "nullif(?, '')";
            try (PreparedStatement statement = connection.prepareStatement(
                    (postgres ? "select set_config('%s', %s, false)" : "set %s = %s").formatted(name, parameter))) {
                statement.setString(1, value(step));
                statement.execute();
            }
        } else {
            execute(
                    connection,
                    (step.action() == Action.SET_LOCAL ? "set local " : "set ") + name + " = '" + value(step) + "'");
        }
    }

    /** Resets a variable for a wrapper or for the next program. Connector/J must learn of the new database. */
    void reset(Connection connection, Variable variable) throws SQLException {
        assign(connection, new Step(Action.RESET, variable, 0));
        if (variable == Variable.SCHEMA && !postgres && !MySqlServer.shared().isMariaDb()) {
            connection.setCatalog(schema(0));
        }
    }

    /** Returns the state of a pooled session, without the variables in {@code unreset}. Resets those. */
    String takeState(Connection connection, Set<Variable> unreset) throws SQLException {
        String variables = Stream.of(Variable.values())
                .filter(variable -> !unreset.contains(variable))
                .map(variable -> ", '" + variable + "', " + read(variable))
                .collect(Collectors.joining());
        String state = connection.getAutoCommit() + " " + connection.isReadOnly() + " "
                + query(connection, "select " + isolation() + ", " + otherState() + variables);
        for (Variable variable : unreset) {
            reset(connection, variable);
        }
        return state;
    }

    /**
     * Returns the expressions for the state that no program changes, but the starter does. On MySQL, the lock timeouts of a branch
     * stay in the pool on purpose, which saves two round trips.
     */
    private String otherState() {
        return postgres
                ? """
                current_setting('default_transaction_read_only'), current_setting('transaction_read_only'),
                current_setting('lock_timeout'), current_setting('application_name'),
                current_setting('idle_in_transaction_session_timeout'), pg_current_xact_id_if_assigned()"""
                : MySqlServer.shared().isMariaDb()
                        ? "@@autocommit, @@wait_timeout, @@tx_read_only, @@in_transaction, @@innodb_lock_wait_timeout, @@lock_wait_timeout"
                        : "@@autocommit, @@wait_timeout, @@transaction_read_only";
    }

    /** Returns and deletes the committed rows of all schemas. */
    List<String> takeRows(Connection connection) throws SQLException {
        List<String> rows = query(
                connection,
                schemas.stream()
                        .map(schema -> "select '" + schema + "', line, tenant from " + schema + ".item")
                        .collect(Collectors.joining(" union all ", "", " order by 1, 2")));
        for (String schema : schemas) {
            if (rows.stream().anyMatch(row -> row.startsWith(schema + " "))) {
                execute(connection, "delete from " + schema + ".item");
            }
        }
        return rows;
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    static List<String> query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return rowsOf(statement.executeQuery(sql));
        }
    }

    /** Returns the rows, and closes the result. */
    static List<String> rowsOf(ResultSet rows) throws SQLException {
        try (rows) {
            List<String> result = new ArrayList<>();
            while (rows.next()) {
                StringJoiner row = new StringJoiner(" ");
                for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                    row.add(rows.getString(column));
                }
                result.add(row.toString());
            }
            return result;
        }
    }
}
