package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.Map;
import java.util.Set;

/**
 * What a query reads from one table. Its items are the expressions of the select list, from zero.
 *
 * @param locked whether it locks the rows against updates
 * @param columns the items that are plain columns of the table
 * @param star the item that stands for all its columns, or -1
 * @param conditions the values that columns have in each of its rows
 * @param links the items that equal further columns, as those of a join do
 * @param mentioned the names that the query uses in other ways, and that may be its columns. {@link #ANY_COLUMN} stands for all
 * @param hidesValues whether the result depends on its rows in other ways than through plain columns
 * @param exhaustive whether it returns each row that has the values of the conditions once, without a lock
 */
public record TableRead(
        Name table,
        boolean locked,
        Map<Integer, Name> columns,
        int star,
        Map<String, Operand> conditions,
        Map<String, Integer> links,
        Set<String> mentioned,
        boolean hidesValues,
        boolean exhaustive) {

    public static final String ANY_COLUMN = "*";

    /** Whether the result or the conditions give the column's value in each row. */
    public boolean knows(String column) {
        return star >= 0
                || conditions.containsKey(column)
                || links.containsKey(column)
                || columns.values().stream().anyMatch(name -> name.value().equals(column));
    }

    /** Describes a read whose rows and values are unknown. */
    static TableRead opaque(Name table, Set<String> mentioned) {
        return new TableRead(table, false, Map.of(), -1, Map.of(), Map.of(), mentioned, true, false);
    }
}
