package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import dev.concordat.participant.internal.jdbc.dialect.SqlSyntax;
import java.util.List;

/**
 * What a query reads.
 *
 * @param items the length of its select list
 * @param star the only item that stands for several columns, or -1
 * @param nameQuote see {@link SqlSyntax#nameQuote}
 */
public record Query(List<TableRead> tables, int items, int star, char nameQuote) {

    /** Returns the position of an item in a result with that many columns, from one. */
    public int position(int item, int columnCount) {
        return item + 1 + (star >= 0 && item > star ? columnCount - items : 0);
    }

    public boolean locksAllRows() {
        return tables.stream().allMatch(TableRead::locked);
    }
}
