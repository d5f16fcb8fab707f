package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.jdbc.dialect.RowLockSql.Writer;
import dev.concordat.participant.internal.transaction.context.SentStatements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.hibernate.JDBCException;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Locks the rows of one entity type with one query, and compares the columns that a flush overwrites with the loaded state. Only a
 * difference costs more queries, which determine its writer. Hibernate reports a missing row itself.
 */
final class RowCheck {

    private final EntityPersister persister;
    private final RowSql sql;
    private final List<ComparedColumn> columns;
    private final boolean writesOnlyDirtyColumns;

    private record Difference(LoadedRow row, ComparedColumn column) {}

    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6 has no other getter.
    RowCheck(EntityPersister persister, RowSql sql) {
        this.persister = persister;
        this.sql = sql;
        this.columns = ComparedColumn.allOf(persister);
        this.writesOnlyDirtyColumns = persister.getEntityMetamodel().isDynamicUpdate();
    }

    /** Returns a row that another transaction has changed since it was read. */
    Optional<LoadedRow> findConflict(
            List<LoadedRow> rows, SharedSessionContractImplementor session, SentStatements.Position now) {
        RowQuery query = new RowQuery(persister.getIdentifierMapping(), session);
        for (int from = 0; from < rows.size(); from += sql.maxRows()) {
            List<LoadedRow> part = rows.subList(from, Math.min(rows.size(), from + sql.maxRows()));
            List<Difference> differences;
            try {
                differences = lockAndCompare(part, query);
            } catch (JDBCException e) {
                if (sql.locks().isChangedSinceSnapshot(e.getSQLException())) {
                    return Optional.of(part.get(0));
                }
                throw e;
            }
            for (Difference difference : differences) {
                if (isFromOtherTransaction(difference, query, now)) {
                    return Optional.of(difference.row());
                }
            }
        }
        return Optional.empty();
    }

    private List<Difference> lockAndCompare(List<LoadedRow> rows, RowQuery query) {
        Map<LoadedRow, List<ComparedColumn>> written =
                rows.stream().collect(Collectors.toMap(row -> row, this::writtenColumns));
        List<ComparedColumn> selected = rows.stream()
                .flatMap(row -> written.getOrDefault(row, List.of()).stream())
                .distinct()
                .toList();
        if (selected.isEmpty()) {
            return List.of();
        }
        Map<List<Object>, LoadedRow> byKey = new HashMap<>();
        rows.forEach(row -> byKey.put(query.keyOf(row), row));
        List<SelectableMapping> mappings =
                selected.stream().map(ComparedColumn::mapping).toList();
        return query.run(sql.lock(mappings, rows.size()), rows, result -> {
            List<Difference> differences = new ArrayList<>(0);
            while (result.next()) {
                LoadedRow row = rows.size() == 1 ? rows.get(0) : find(byKey, query.keyOf(result));
                if (row == null) {
                    continue;
                }
                for (ComparedColumn column : written.getOrDefault(row, List.of())) {
                    int index = query.indexOf(selected.indexOf(column));
                    if (column.differs(row.loadedState(), result, index, query.session())) {
                        differences.add(new Difference(row, column));
                    }
                }
            }
            return differences;
        });
    }

    private static @Nullable LoadedRow find(Map<List<Object>, LoadedRow> byKey, List<Object> key) {
        LoadedRow exact = byKey.get(key);
        return exact != null
                ? exact
                : byKey.entrySet().stream()
                        .filter(each -> JdbcValues.allMayMatch(each.getKey(), key))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(null);
    }

    /** Without dynamic updates, Hibernate writes every column of each table that has a changed one. */
    private List<ComparedColumn> writtenColumns(LoadedRow row) {
        Set<Integer> dirty = Arrays.stream(row.dirtyAttributes()).boxed().collect(Collectors.toSet());
        if (writesOnlyDirtyColumns) {
            return columns.stream()
                    .filter(column -> dirty.contains(column.attribute()))
                    .toList();
        }
        Set<String> tables = new HashSet<>();
        dirty.forEach(attribute -> persister
                .getAttributeMapping(attribute)
                .forEachSelectable((index, column) -> tables.add(sql.tableOf(column))));
        return columns.stream()
                .filter(column -> tables.contains(sql.tableOf(column.mapping())))
                .toList();
    }

    private boolean isFromOtherTransaction(Difference difference, RowQuery query, SentStatements.Position now) {
        LoadedRow row = difference.row();
        Writer writer = sql.locks().writer();
        if (writer instanceof Writer.InRow inRow) {
            return !isStillCached(row, query.session()) && !isOwnVersion(inRow, difference, query);
        }
        ComparedColumn column = difference.column();
        boolean isInSnapshot = query.run(
                sql.read(List.of(column.mapping()), 1),
                List.of(row),
                result ->
                        result.next() && column.differs(row.loadedState(), result, query.indexOf(0), query.session()));
        return !isInSnapshot
                || !(wasReadFromSnapshot(row, query.session())
                        || isStillCached(row, query.session())
                        || mayHaveWritten((Writer.BySnapshot) writer, row.loadedAt(), now, query));
    }

    private static boolean wasReadFromSnapshot(LoadedRow row, SharedSessionContractImplementor session) {
        return row.wasReadInCurrentTransaction()
                && session.doReturningWork(Connection::getTransactionIsolation)
                        >= Connection.TRANSACTION_REPEATABLE_READ;
    }

    /**
     * The second-level cache stores the values that an entity had when it was written, without the database's defaults, triggers
     * and rounding. Another write would have locked or replaced the entry.
     */
    private boolean isStillCached(LoadedRow row, SharedSessionContractImplementor session) {
        EntityDataAccess cache = persister.getCacheAccessStrategy();
        return cache != null
                && row.mayBeFromCache()
                && cache.get(
                                session,
                                cache.generateCacheKey(
                                        row.id(), persister, session.getFactory(), session.getTenantIdentifier()))
                        != null;
    }

    private boolean isOwnVersion(Writer.InRow writer, Difference difference, RowQuery query) {
        String table = sql.tableOf(difference.column().mapping());
        return query.run(sql.isOwnVersion(writer, table), List.of(difference.row()), RowCheck::isTrue);
    }

    private static boolean mayHaveWritten(
            Writer.BySnapshot writer, SentStatements.Position since, SentStatements.Position now, RowQuery query) {
        return now.changes() != since.changes()
                || (now.inserts() != since.inserts() && query.run(writer.hasTriggers(), List.of(), RowCheck::isTrue));
    }

    private static boolean isTrue(ResultSet result) throws SQLException {
        return result.next() && result.getBoolean(1);
    }
}
