package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import java.util.List;

/**
 * A column of a target whose value is not the expected one.
 *
 * @param type one of {@link java.sql.Types}
 * @param stored the fingerprints of its values in the locked rows
 */
record Difference(Target target, Name column, int type, List<Long> stored, Evidence evidence) {

    /** The column of a difference in the number of rows. */
    static final Name NO_COLUMN = new Name(null, "1", "1");

    /** What shows the difference. */
    sealed interface Evidence {}

    /** The locked row lacks the value that the application has from this one. */
    record Value(SeenRow read) implements Evidence {}

    /** The target has this many rows, which is more than the application has read. */
    record Added(RowCount read, int rows) implements Evidence {}

    /** The locked row lacks the value that a plain query has just returned. */
    record Lock() implements Evidence {}

    /** The row was written after a {@link Baseline}, although possibly in another column. */
    record Version() implements Evidence {}
}
