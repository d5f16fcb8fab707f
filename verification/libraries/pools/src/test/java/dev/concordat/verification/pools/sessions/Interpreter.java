package dev.concordat.verification.pools.sessions;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.support.JdbcUtils;

/** Runs steps with plain JDBC. It does not know whether the starter is present. */
final class Interpreter {

    private static final String DONE = "done";

    private final DataSource source;
    private final SessionSql sql;
    private final boolean filtersByTenant;
    private final Deque<Savepoint> savepoints = new ArrayDeque<>();
    private final Map<String, PreparedStatement> reused = new HashMap<>();
    private @Nullable Connection open;

    /** With {@code filtersByTenant}, a query returns only its tenant's rows, as it does under row-level security. */
    Interpreter(DataSource source, SessionSql sql, boolean filtersByTenant) {
        this.source = source;
        this.sql = sql;
        this.filtersByTenant = filtersByTenant;
    }

    /** Returns the step's result or failure. A write stores {@code line}. */
    String run(Step step, int line) {
        try {
            return step.action().closes() ? close() : run(connection(), step, line);
        } catch (SQLException e) {
            return "SQLSTATE " + (e.getSQLState() == null ? e : e.getSQLState());
        } catch (RuntimeException e) {
            return e.toString();
        }
    }

    private Connection connection() throws SQLException {
        if (open == null) {
            open = source.getConnection();
        }
        return open;
    }

    private String close() throws SQLException {
        try (Connection closing = open) {
            open = null;
            reused.values().forEach(JdbcUtils::closeStatement);
            reused.clear();
            return DONE;
        }
    }

    private String run(Connection connection, Step step, int line) throws SQLException {
        String filter = filtersByTenant ? " where tenant = " + sql.read(Variable.TENANT) : "";
        String query = "select line, tenant from item" + filter + " order by line";
        switch (step.action()) {
            case QUERY -> {
                return SessionSql.query(connection, query).toString();
            }
            case REUSED_QUERY -> {
                return SessionSql.rowsOf(prepareOnce(connection, query).executeQuery())
                        .toString();
            }
            case REUSED_WRITE -> {
                PreparedStatement insert = prepareOnce(connection, insert());
                insert.setInt(1, line);
                return List.of(insert.executeUpdate()).toString();
            }
            case WRITE_WITH_KEY -> {
                return writeAndReadByKey(connection, step.value() == 1, line);
            }
            case SHOW_ISOLATION -> {
                return SessionSql.query(connection, "select " + sql.isolation()).toString();
            }
            case SHOW -> {
                return SessionSql.query(connection, "select " + sql.read(step.variable()))
                        .toString();
            }
            case GET_ISOLATION -> {
                return Integer.toString(connection.getTransactionIsolation());
            }
            case INSPECT -> {
                return List.of(connection.getAutoCommit(), connection.isReadOnly(), sql.currentSchema(connection))
                        .toString();
            }
            case WRITE, BATCH, FAILING_WRITE -> {
                return write(connection, step.action(), line);
            }
            case SET, SET_CONFIG, SET_LOCAL, RESET, SET_SCHEMA, SET_CATALOG -> sql.assign(connection, step);
            case READ_ONLY, READ_WRITE -> connection.setReadOnly(step.action() == Action.READ_ONLY);
            case BEGIN, AUTO_COMMIT -> connection.setAutoCommit(step.action() == Action.AUTO_COMMIT);
            case SET_ISOLATION -> connection.setTransactionIsolation(step.value());
            case COMMIT -> connection.commit();
            case ROLLBACK -> connection.rollback();
            case SAVEPOINT -> savepoints.push(connection.setSavepoint());
            case ROLLBACK_TO_SAVEPOINT -> connection.rollback(savepoints.pop());
            case RELEASE_SAVEPOINT -> connection.releaseSavepoint(savepoints.pop());
            case CLOSE, RETURN, THROW, SWITCH_TENANT -> throw new AssertionError(step + " needs no connection");
        }
        return DONE;
    }

    private PreparedStatement prepareOnce(Connection connection, String text) throws SQLException {
        PreparedStatement statement = reused.get(text);
        if (statement == null) {
            statement = connection.prepareStatement(text);
            reused.put(text, statement);
        }
        return statement;
    }

    private String insert() {
        return "insert into item (line, tenant) values (?, " + sql.read(Variable.TENANT) + ")";
    }

    /** The keys themselves differ between runs, so the result is the row that the key finds. */
    private String writeAndReadByKey(Connection connection, boolean namesColumn, int line) throws SQLException {
        try (PreparedStatement insert = namesColumn
                ? connection.prepareStatement(insert(), new String[] {"id"})
                : connection.prepareStatement(insert(), Statement.RETURN_GENERATED_KEYS)) {
            insert.setInt(1, line);
            insert.executeUpdate();
            try (ResultSet keys = insert.getGeneratedKeys()) {
                return keys.next()
                        ? SessionSql.query(connection, "select line from item where id = " + keys.getLong(1))
                                .toString()
                        : "no key";
            }
        }
    }

    private String write(Connection connection, Action action, int line) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(insert())) {
            insert.setObject(1, action == Action.FAILING_WRITE ? null : line, Types.INTEGER);
            if (action != Action.BATCH) {
                return List.of(insert.executeUpdate()).toString();
            }
            insert.addBatch();
            insert.setInt(1, -line);
            insert.addBatch();
            return Arrays.toString(insert.executeBatch());
        }
    }
}
