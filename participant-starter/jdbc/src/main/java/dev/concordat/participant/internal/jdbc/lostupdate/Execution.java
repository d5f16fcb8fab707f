package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Overwrite;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.ParsedSql;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Query;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.TableRead;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Overwrites;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** One execution of a statement or batch: checks its writes, and adds its reads and writes to the caller's history. */
final class Execution {

    private final LostUpdateGuard shared;
    private final Context context;
    private final @Nullable History history;
    private final Watcher watcher;
    private final Consumer<Object> settings;
    private final List<Entry> entries = new ArrayList<>(1);
    private volatile @Nullable Statement runningCheck;
    private @Nullable Baseline baseline;
    private @Nullable RowRecorder recorder;
    private @Nullable ResultSet observed;

    /** {@code sql} is null if the application has not given one. */
    record Command(@Nullable String sql, Parameters parameters) {}

    /**
     * Where an execution runs.
     *
     * @param isGlobal whether it is work of a global transaction, which is guarded on all tables
     */
    record Context(
            Connection physical,
            RowLockSql sql,
            Origin origin,
            TransactionTrace transaction,
            boolean autoCommit,
            boolean isGlobal) {}

    /** See {@link ConnectionGuard.Session#watch}. */
    interface Watcher {
        void watch(Statement statement) throws SQLException;
    }

    /** {@code targets} is null unless it is an {@link Overwrite} of a guarded table. */
    private record Entry(
            Command command, ParsedSql sql, @Nullable List<Target> targets) {}

    Execution(
            LostUpdateGuard shared,
            Context context,
            @Nullable History history,
            Watcher watcher,
            Consumer<Object> settings) {
        this.shared = shared;
        this.context = context;
        this.history = history;
        this.watcher = watcher;
        this.settings = settings;
    }

    void check(List<Command> commands, Statement statement) throws SQLException {
        List<Target> targets = new ArrayList<>(0);
        for (Command command : commands) {
            Entry entry = entry(command);
            entries.add(entry);
            if (entry.targets() != null) {
                targets.addAll(entry.targets());
            } else if (entry.sql().query() != null) {
                takeBaseline(entry.sql().query());
            }
        }
        if (targets.isEmpty() || history == null || Overwrites.areAllowed()) {
            return;
        }
        CheckSession session = new CheckSession(context.physical(), context.sql(), context.transaction(), query -> {
            query.setQueryTimeout(statement.getQueryTimeout());
            runningCheck = query;
            watcher.watch(query);
        });
        new WriteCheck(shared, session, history, context.origin(), context.transaction()).run(targets);
        if (runningCheck != null) {
            runningCheck = null;
            watcher.watch(statement);
        }
    }

    private Entry entry(Command command) {
        Entry previous = entries.isEmpty() ? null : entries.getLast();
        ParsedSql sql = previous != null && Objects.equals(previous.command().sql(), command.sql())
                ? previous.sql()
                : command.sql() == null
                        ? ParsedSql.UNKNOWN
                        : shared.parse(command.sql(), context.sql().syntax());
        if (context.isGlobal() && (!context.autoCommit() || TccCalls.current().isPresent())) {
            shared.globalTables().add(sql);
        }
        Overwrite overwrite = sql.overwrite();
        return new Entry(
                command,
                sql,
                overwrite != null && isGuarded(overwrite.table())
                        ? Target.allOf(overwrite, command.parameters())
                        : null);
    }

    /** The starter's own tables have their own protocols. */
    private boolean isGuarded(Name table) {
        return (context.isGlobal() || shared.globalTables().contains(table))
                && !table.value().startsWith("concordat_");
    }

    void cancel() throws SQLException {
        Statement check = runningCheck;
        if (check != null && !check.isClosed()) {
            check.cancel();
        }
    }

    void finish(ExecutionOutcome outcome) {
        for (Entry entry : entries) {
            ParsedSql sql = entry.sql();
            if (sql.effect() == ParsedSql.Effect.ROLLBACK) {
                context.transaction().onRollback();
            } else if (sql.effect() == ParsedSql.Effect.SETTING) {
                settings.accept(entry.command().sql() + " "
                        + entry.command().parameters().fingerprint());
            }
            if (sql.mayWrite()) {
                addWrite(
                        sql,
                        outcome == ExecutionOutcome.FAILED
                                ? null
                                : outcome == ExecutionOutcome.NO_ROWS ? List.of() : entry.targets());
            }
            if (sql.query() != null && outcome == ExecutionOutcome.SUCCEEDED) {
                addRead(sql.query(), entry.command().parameters());
            }
        }
        entries.clear();
        endIfAutoCommit();
    }

    void finishUnknownWrite() {
        addWrite(ParsedSql.UNKNOWN, null);
        endIfAutoCommit();
    }

    private void endIfAutoCommit() {
        if (context.autoCommit()) {
            context.transaction().onEnd();
        }
    }

    private void addWrite(ParsedSql sql, @Nullable List<Target> targets) {
        TransactionTrace transaction = context.transaction();
        transaction.onWrite();
        OwnWrites.Kind kind = OwnWrites.Kind.of(sql, transaction);
        TransactionTrace.Moment now = transaction.now();
        Set<History> callers = shared.histories().enclosing();
        if (history != null) {
            callers.add(history);
        }
        callers.forEach(caller -> caller.addWrite(kind, now, targets));
    }

    private void addRead(Query query, Parameters parameters) {
        if (!query.locksAllRows()) {
            context.transaction().onPlainRead();
        }
        List<TableRead> tables = guardedReads(query);
        if (history == null || tables.isEmpty()) {
            return;
        }
        recorder = new RowRecorder(
                history,
                query,
                tables,
                parameters,
                context.origin(),
                context.transaction().now());
        for (TableRead read : tables) {
            if (baseline != null && needsBaseline(read)) {
                history.setBaseline(read.table(), baseline.afterRead());
            }
        }
    }

    private List<TableRead> guardedReads(Query query) {
        if (history == null || Overwrites.areAllowed() || !mayWriteLater()) {
            return List.of();
        }
        List<TableRead> tables = new ArrayList<>(query.tables());
        tables.removeIf(read -> !isGuarded(read.table()));
        return List.copyOf(tables);
    }

    /** This costs a round trip, so it is only for global transactions. It precedes the read, or a commit in between would be missed. */
    private void takeBaseline(Query query) throws SQLException {
        if (context.isGlobal()
                && !context.autoCommit()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && guardedReads(query).stream().anyMatch(this::needsBaseline)) {
            baseline = Baseline.take(
                    context.physical(), context.sql(), context.origin().session());
        }
    }

    private boolean needsBaseline(TableRead read) {
        return !read.locked() && shared.globalTables().cannotTrace(read);
    }

    /** The history of a plain transaction ends with it, unless it is that of a request. */
    private static boolean mayWriteLater() {
        return BranchScope.current()
                .map(scope -> !scope.isReadOnly())
                .orElseGet(() -> Histories.attachedToRequest().isPresent()
                        || !TransactionSynchronizationManager.isCurrentTransactionReadOnly());
    }

    ResultSet observe(Statement statement, ResultSet rows) throws SQLException {
        if (recorder == null) {
            return rows;
        }
        if (observed == null) {
            observed = ObservedResult.wrap(
                    rows, recorder, statement.getMaxRows() == 0 && rows.getType() == ResultSet.TYPE_FORWARD_ONLY);
        }
        return observed;
    }
}
