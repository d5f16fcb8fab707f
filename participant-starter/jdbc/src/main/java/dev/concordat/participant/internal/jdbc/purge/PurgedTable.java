package dev.concordat.participant.internal.jdbc.purge;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A table that a {@link Purge} reads along an index, which is ordered by time. All ages come from the database's clock.
 *
 * @param <T> identifies a row
 */
public interface PurgedTable<T> {

    /** A place in the index: before the rows with this value, or after them. An empty value is the start. */
    record Cursor(String value, boolean inclusive) {

        static final Cursor START = new Cursor("", true);

        /** Returns the SQL operator that selects the rows from here on. */
        public String operator() {
            return inclusive ? " >= " : " > ";
        }
    }

    /**
     * A row of any participant.
     *
     * @param position its value in the index, as text that sorts in the same order
     * @param positionAge the age of the time in that value; negative if it lies in the future
     * @param age the age that the retention applies to
     * @param key null if the row is not this purge's to delete
     */
    record Row<T>(
            String position,
            Duration positionAge,
            Duration age,
            @Nullable T key) {}

    /** Returns the next rows in the order of the index. It must not skip any, because the database would still read them. */
    List<Row<T>> read(Cursor from, int limit);

    /** Deletes those of the expired rows that are no longer needed, with a constant number of statements, and returns them. */
    Set<T> delete(List<T> expired);
}
