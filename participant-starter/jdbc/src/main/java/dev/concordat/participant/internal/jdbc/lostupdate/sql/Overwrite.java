package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An {@code UPDATE}, {@code DELETE} or upsert of one table, whose condition can be evaluated again.
 *
 * @param source the table and its alias, as they are written
 * @param alias what qualifies its columns, as it is written
 * @param assignments empty for a {@code DELETE}
 * @param keys the columns that the condition compares with values. At most one has several
 * @param filters the rest of the condition
 * @param readsOwnColumn whether a value or a filter uses a column that the statement assigns
 * @param mayInsert whether it is an upsert
 */
public record Overwrite(
        Name table,
        String source,
        String alias,
        List<Assignment> assignments,
        Set<String> assignedColumns,
        List<Key> keys,
        List<String> keyColumns,
        List<Fragment> filters,
        boolean readsOwnColumn,
        boolean mayInsert) {

    /** A column that must equal one of the operands. */
    public record Key(Name column, List<Operand> operands) {}

    /** {@code operand} is null if the value is an expression. */
    public record Assignment(
            Name column, Origin origin, @Nullable Operand operand) {}

    /** Where a new value comes from. */
    public enum Origin {
        APPLICATION,
        CLOCK,
        /** The database computes it from the current rows. */
        COLUMNS
    }

    public @Nullable Assignment assignmentOf(String column) {
        for (Assignment assignment : assignments) {
            if (assignment.column().value().equals(column)) {
                return assignment;
            }
        }
        return null;
    }

    public boolean isDelete() {
        return assignments.isEmpty();
    }
}
