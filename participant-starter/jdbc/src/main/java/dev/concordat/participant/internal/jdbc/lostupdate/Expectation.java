package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.TableRead;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What must be unchanged in a target's rows.
 *
 * @param read the columns with the rows from which the application has their values
 * @param unknown the columns that it may have read in some other way. They must not change during the wait for the lock.
 *     {@link #ALL_COLUMNS} stands for all
 * @param baseline null unless it follows all reads of those columns
 * @param count null unless the target must have gained no rows
 */
record Expectation(
        Target target,
        Map<Name, List<SeenRow>> read,
        List<Name> unknown,
        @Nullable Baseline baseline,
        @Nullable RowCount count) {

    static final Name ALL_COLUMNS = new Name(null, TableRead.ANY_COLUMN, "*");

    boolean isEmpty() {
        return read.isEmpty() && unknown.isEmpty() && count == null;
    }

    boolean expectsMoreRowsThan(int rows) {
        return (count != null && count.rows() > rows) || (rows == 0 && !read.isEmpty());
    }
}
