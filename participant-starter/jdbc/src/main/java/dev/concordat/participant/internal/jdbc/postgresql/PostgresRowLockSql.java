package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import dev.concordat.participant.internal.jdbc.dialect.RowVersions;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.SqlSyntax;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.PreparedStatementSetter;
import org.springframework.jdbc.core.ResultSetExtractor;

final class PostgresRowLockSql implements RowLockSql {

    private static final SqlSyntax SYNTAX = new SqlSyntax(
            '"',
            false,
            false,
            Set.of("set_config"),
            Set.of("now", "clock_timestamp", "statement_timestamp", "transaction_timestamp"));

    private static final String SAVEPOINT = "savepoint concordat_trial";
    private static final int TRIAL_RESULTS = 3;

    /** Invalid or forbidden, unsupported, a table in the wrong state, and the errors of a foreign table. */
    private static final Pattern REJECTED = Pattern.compile("42...|0A...|55000|HV...");

    private static final String TRAITS = """
            with wanted (name) as (select unnest(string_to_array(?, chr(10))))
            select name, trait from wanted join pg_catalog.pg_class c on lower(relname) = name, lateral (values
                ('VIEW', relkind in ('v', 'f')),
                ('PARTITION', relhassubclass or exists (select from pg_catalog.pg_inherits where inhrelid = c.oid)),
                ('TRIGGER', relhasrules or exists (select from pg_catalog.pg_trigger where tgrelid = c.oid and not tgisinternal)),
                ('CASCADE', exists (select from pg_catalog.pg_constraint where conrelid = c.oid and contype = 'f'
                    and (confupdtype not in ('a', 'r') or confdeltype not in ('a', 'r'))))) traits (trait, applies)
            where applies
            union all
            select name, 'FUNCTION' from wanted join pg_catalog.pg_proc on lower(proname) = name
            where provolatile = 'v' and pronamespace <> 'pg_catalog'::regnamespace""";

    @Override
    public SqlSyntax syntax() {
        return SYNTAX;
    }

    @Override
    public String address(Connection connection) throws SQLException {
        DatabaseMetaData metadata = connection.getMetaData();
        return metadata.getUserName() + " " + metadata.getURL();
    }

    /** This mode admits inserts that reference the row. */
    @Override
    public String lockClause() {
        return " order by 1 for no key update";
    }

    /** At a level with one snapshot, the lock of a newer version fails. */
    @Override
    public boolean readsBehindLocks() {
        return false;
    }

    /** Its serialization failure is already a conflict for the application. */
    @Override
    public boolean isChangedSinceSnapshot(SQLException failure) {
        return false;
    }

    /**
     * Any error aborts the transaction, so the trial precedes the query under a savepoint, in the same round trip. The query itself has
     * none: its locks would cost a subtransaction's id, and the following update a multixact.
     */
    @Override
    public <T> Optional<T> tryQuery(
            Connection connection,
            @Nullable String trial,
            String sql,
            PreparedStatementSetter setter,
            ResultSetExtractor<T> extractor)
            throws SQLException {
        boolean standsAlone = connection.getAutoCommit() && Pgjdbc.state(connection) == DriverView.State.IDLE;
        boolean withTrial = trial != null && !standsAlone;
        String text = withTrial ? SAVEPOINT + "; " + trial + " limit 0; release " + SAVEPOINT + "; " + sql : sql;
        try (PreparedStatement statement = connection.prepareStatement(text)) {
            Pgjdbc.planEachTime(statement);
            setter.setValues(statement);
            statement.execute();
            for (int skipped = 0; withTrial && skipped < TRIAL_RESULTS; skipped++) {
                statement.getMoreResults();
            }
            return Optional.of(extractor.extractData(statement.getResultSet()));
        } catch (SQLException e) {
            if (trial == null
                    || !REJECTED.matcher(String.valueOf(e.getSQLState())).matches()) {
                throw e;
            }
            undoTrial(connection, e);
            return Optional.empty();
        }
    }

    /** With its option {@code autosave}, the driver has already rolled back. */
    private static void undoTrial(Connection connection, SQLException failure) throws SQLException {
        if (Pgjdbc.state(connection) != DriverView.State.FAILED) {
            return;
        }
        try {
            Sql.execute(connection, "rollback to " + SAVEPOINT + "; release " + SAVEPOINT);
        } catch (SQLException released) {
            // The trial has succeeded, so the error is in the application's condition.
            failure.addSuppressed(released);
            throw failure;
        }
    }

    @Override
    public Optional<RowVersions> versions() {
        return Optional.of(new PostgresRowVersions());
    }

    @Override
    public Lookup traits(Set<String> names, Set<String> schemas) {
        return new Lookup(TRAITS, List.of(String.join("\n", names)));
    }
}
