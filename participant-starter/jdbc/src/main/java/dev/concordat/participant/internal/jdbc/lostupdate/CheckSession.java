package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;
import org.springframework.jdbc.core.PreparedStatementSetter;
import org.springframework.jdbc.core.ResultSetExtractor;

/** Sends the guard's queries in the session and the transaction of one statement of the application. */
final class CheckSession {

    private final Connection physical;
    private final RowLockSql sql;
    private final TransactionTrace transaction;
    private final PreparedStatementSetter beforeQuery;

    /** {@code beforeQuery} subjects a query to the timeouts and the cancellation of the application's statement. */
    CheckSession(
            Connection physical, RowLockSql sql, TransactionTrace transaction, PreparedStatementSetter beforeQuery) {
        this.physical = physical;
        this.sql = sql;
        this.transaction = transaction;
        this.beforeQuery = beforeQuery;
    }

    RowLockSql sql() {
        return sql;
    }

    boolean hasOneSnapshot() throws SQLException {
        return transaction.isolation(physical) == Connection.TRANSACTION_REPEATABLE_READ;
    }

    /** Whether a locked row does not reveal if a trigger of this transaction has changed it. */
    boolean cannotTellOwnWrites() throws SQLException {
        return sql.versions().isEmpty() && transaction.hasWritten() && !hasOneSnapshot();
    }

    /** See {@link RowLockSql#tryQuery}. */
    <T> Optional<T> run(@Nullable String trial, RowQuery query, ResultSetExtractor<T> extractor) throws SQLException {
        return run(trial, query.sql(), query::bind, extractor);
    }

    /** Returns the traits of tables and functions, by name. */
    Optional<Map<String, Set<RowLockSql.Trait>>> traits(Set<String> names, Set<String> schemas) throws SQLException {
        RowLockSql.Lookup lookup = sql.traits(names, schemas);
        PreparedStatementSetter arguments =
                new ArgumentPreparedStatementSetter(lookup.arguments().toArray());
        return run(null, lookup.sql(), arguments, rows -> {
            Map<String, Set<RowLockSql.Trait>> traits = new HashMap<>();
            while (rows.next()) {
                traits.computeIfAbsent(rows.getString(1), name -> EnumSet.noneOf(RowLockSql.Trait.class))
                        .add(RowLockSql.Trait.valueOf(rows.getString(2)));
            }
            return traits;
        });
    }

    private <T> Optional<T> run(
            @Nullable String trial, String text, PreparedStatementSetter arguments, ResultSetExtractor<T> extractor)
            throws SQLException {
        PreparedStatementSetter setter = statement -> {
            arguments.setValues(statement);
            beforeQuery.setValues(statement);
        };
        return sql.tryQuery(physical, trial, text, setter, extractor);
    }
}
