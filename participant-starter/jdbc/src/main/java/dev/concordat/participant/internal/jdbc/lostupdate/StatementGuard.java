package dev.concordat.participant.internal.jdbc.lostupdate;

import java.lang.reflect.Method;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Collects the texts and parameters of one statement of the application, and guards its executions. */
public final class StatementGuard {

    private static final Pattern UPDATE = Pattern.compile("\\supdate\\s", Pattern.CASE_INSENSITIVE);

    private final @Nullable String preparedSql;
    private final boolean needsParameters;
    private final Source source;
    private final Parameters parameters = new Parameters();
    private final List<Execution.Command> batch = new ArrayList<>(0);

    /** Another thread may cancel it. */
    private volatile @Nullable Execution execution;

    /** Begins an execution on the connection's current session. */
    interface Source {
        @Nullable
        Execution begin() throws SQLException;
    }

    StatementGuard(@Nullable String preparedSql, Source source) {
        this.preparedSql = preparedSql;
        this.needsParameters = preparedSql != null && !isPlainInsert(preparedSql);
        this.source = source;
    }

    /** Saves a large batch the copies of its parameters. */
    private static boolean isPlainInsert(String sql) {
        return sql.regionMatches(true, 0, "insert", 0, 6)
                && !UPDATE.matcher(sql).find();
    }

    /** Records a successful call of the statement. */
    public void record(Method method, @Nullable Object @Nullable [] arguments) {
        String name = method.getName();
        if (arguments != null
                && arguments.length > 1
                && arguments[0] instanceof Integer index
                && name.startsWith("set")) {
            if (needsParameters && method.getDeclaringClass() == PreparedStatement.class) {
                parameters.set(index, method, arguments);
            }
        } else if (name.equals("addBatch")) {
            batch.add(command(arguments, parameters.copy()));
        } else if (name.equals("clearBatch")) {
            batch.clear();
        } else if (name.equals("clearParameters")) {
            parameters.clear();
        }
    }

    private Execution.Command command(@Nullable Object @Nullable [] arguments, Parameters values) {
        return arguments != null && arguments[0] instanceof String sql
                ? new Execution.Command(sql, new Parameters())
                : new Execution.Command(preparedSql, values);
    }

    /**
     * Checks an execution that is about to be sent. {@link #afterExecution} follows, unless this throws.
     *
     * @throws LostUpdateException if it would lose an update
     */
    public void beforeExecution(Statement statement, Method method, @Nullable Object @Nullable [] arguments)
            throws SQLException {
        boolean isBatch = method.getName().endsWith("Batch");
        List<Execution.Command> commands = isBatch ? List.copyOf(batch) : List.of(command(arguments, parameters));
        if (isBatch) {
            batch.clear();
        }
        Execution next = source.begin();
        execution = next;
        try {
            if (next != null) {
                next.check(commands, statement);
            }
        } catch (SQLException e) {
            execution = null;
            if (isBatch) {
                discardBatch(statement, e);
            }
            throw e;
        }
    }

    /** The driver's own failure would leave no entry behind either. */
    private static void discardBatch(Statement statement, SQLException failure) {
        try {
            statement.clearBatch();
        } catch (SQLException closed) {
            failure.addSuppressed(closed);
        }
    }

    public void afterExecution(ExecutionOutcome outcome) {
        Execution current = execution;
        if (current != null) {
            current.finish(outcome);
        }
    }

    /** Records a write through an updatable result set. */
    public void onRowUpdate() throws SQLException {
        Execution update = source.begin();
        if (update != null) {
            update.finishUnknownWrite();
        }
    }

    /** Returns a result of the last execution that records what the application reads, or the same one. */
    public ResultSet observe(Statement statement, ResultSet rows) throws SQLException {
        Execution current = execution;
        return current == null ? rows : current.observe(statement, rows);
    }

    /** Cancels the guard's own query, if one is running for the statement. */
    public void cancel() throws SQLException {
        Execution current = execution;
        if (current != null) {
            current.cancel();
        }
    }
}
