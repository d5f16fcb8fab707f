package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.metamodel.mapping.TableDetails;
import org.hibernate.persister.entity.EntityPersister;

/** Builds the queries that read an entity's rows again. The parameters of each are the ids of the rows. */
final class RowSql {

    /** Stands for the table's alias in a column's read expression, in Hibernate 6 and 7. */
    private static final List<String> ALIAS_PLACEHOLDERS = List.of("$PlaceHolder$", "{@}");

    private final RowLockSql locks;
    private final String root;
    private final Map<String, List<String>> keysByTable = new HashMap<>();

    RowSql(EntityPersister persister, RowLockSql locks) {
        this.locks = locks;
        this.root = persister.getIdentifierTableDetails().getTableName();
        addTable(persister.getIdentifierTableDetails());
        persister.forEachMutableTable(this::addTable);
    }

    private void addTable(TableDetails table) {
        keysByTable.put(
                table.getTableName(),
                table.getKeyDetails().getKeyColumns().stream()
                        .map(TableDetails.KeyColumn::getColumnName)
                        .toList());
    }

    RowLockSql locks() {
        return locks;
    }

    /** Returns the table that a column is written to. A table per class has only one, whatever the column's mapping says. */
    String tableOf(SelectableMapping column) {
        String table = column.getContainingTableExpression();
        return keysByTable.containsKey(table) ? table : root;
    }

    /** Databases limit the parameters of a statement, and parse a list of composite keys recursively. */
    int maxRows() {
        return keys(root).size() == 1 ? 30_000 : 1_000;
    }

    /** Locks the rows, and selects their key and their latest values. */
    String lock(List<SelectableMapping> columns, int rows) {
        List<String> tables = tables(columns);
        String order = " order by " + qualifiedKey(0, root);
        String lock = locks.lockClause();
        if (locks.locksOuterJoins()) {
            return read(columns, rows) + order + lock;
        }
        String first = " from " + root + " t0" + where(rows) + order + lock;
        if (tables.size() == 1) {
            return select(columns, tables) + first;
        }
        return select(columns, tables) + " from (select *" + first + ") t0"
                + IntStream.range(1, tables.size())
                        .mapToObj(i -> " left join lateral (select * from " + tables.get(i) + " t" + i + " where "
                                + joinCondition(i, tables.get(i)) + lock + ") t" + i + " on true")
                        .collect(Collectors.joining());
    }

    /** Selects the same as {@link #lock}, from the transaction's snapshot. */
    String read(List<SelectableMapping> columns, int rows) {
        List<String> tables = tables(columns);
        return select(columns, tables) + " from " + root + " t0"
                + IntStream.range(1, tables.size())
                        .mapToObj(i ->
                                " left join " + tables.get(i) + " t" + i + " on " + joinCondition(i, tables.get(i)))
                        .collect(Collectors.joining())
                + where(rows);
    }

    /** Selects whether this transaction has written one row of a table. */
    String isOwnVersion(RowLockSql.Writer.InRow writer, String table) {
        return "select " + writer.isOwn() + " from " + table + " t0 where (" + qualifiedKey(0, table) + ") = "
                + parameters();
    }

    private List<String> tables(List<SelectableMapping> columns) {
        return Stream.concat(Stream.of(root), columns.stream().map(this::tableOf))
                .distinct()
                .toList();
    }

    private String select(List<SelectableMapping> columns, List<String> tables) {
        List<String> expressions = new ArrayList<>(List.of(qualifiedKey(0, root)));
        columns.forEach(column -> expressions.add(expression(column, "t" + tables.indexOf(tableOf(column)))));
        return "select " + String.join(",", expressions);
    }

    private static String expression(SelectableMapping column, String alias) {
        String read = column.getCustomReadExpression();
        if (read == null) {
            return alias + "." + column.getSelectionExpression();
        }
        for (String placeholder : ALIAS_PLACEHOLDERS) {
            read = read.replace(placeholder, alias);
        }
        return read;
    }

    private String where(int rows) {
        return " where (" + qualifiedKey(0, root) + ") in (" + String.join(",", Collections.nCopies(rows, parameters()))
                + ")";
    }

    private String parameters() {
        return "(" + String.join(",", Collections.nCopies(keys(root).size(), "?")) + ")";
    }

    private String joinCondition(int alias, String table) {
        return "(" + qualifiedKey(alias, table) + ") = (" + qualifiedKey(0, root) + ")";
    }

    private String qualifiedKey(int alias, String table) {
        return keys(table).stream().map(key -> "t" + alias + "." + key).collect(Collectors.joining(","));
    }

    private List<String> keys(String table) {
        return Objects.requireNonNull(keysByTable.get(table), table);
    }
}
