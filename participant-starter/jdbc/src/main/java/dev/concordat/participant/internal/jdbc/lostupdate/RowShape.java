package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.TableRead;
import java.util.List;
import java.util.Set;

/**
 * What is known about each row that a query returns from one table. Queries that differ only in their values have equal shapes.
 *
 * @param columns the columns whose values the result has
 * @param keys further columns whose values follow from the query's conditions
 * @param mentioned see {@link TableRead#mentioned}
 */
record RowShape(
        Origin origin, Name table, boolean locked, List<Column> columns, List<String> keys, Set<String> mentioned) {

    /** {@code type} is one of {@link java.sql.Types}. */
    record Column(Name name, int type) {}

    /** Returns -1 if the result does not have the column. */
    int indexOf(String column) {
        for (int index = 0; index < columns.size(); index++) {
            if (columns.get(index).name().value().equals(column)) {
                return index;
            }
        }
        return -1;
    }

    boolean knows(String column) {
        return keys.contains(column) || indexOf(column) >= 0;
    }

    boolean mentions(String column) {
        return mentioned.contains(column) || mentioned.contains(TableRead.ANY_COLUMN);
    }
}
