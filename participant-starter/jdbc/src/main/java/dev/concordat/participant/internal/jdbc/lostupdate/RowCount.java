package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The size of a result that had all rows with some keys, such as the lines of an order. */
record RowCount(Origin origin, int rows, TransactionTrace.Moment readAt) {

    /** {@code keys} has the fingerprint of each column's value. */
    record Selection(@Nullable String schema, String table, Map<String, Long> keys) {

        Selection(Name table, Map<String, Long> keys) {
            this(table.qualifier(), table.value(), keys);
        }
    }
}
