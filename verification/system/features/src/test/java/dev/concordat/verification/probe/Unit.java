package dev.concordat.verification.probe;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * A part of a run that either succeeds or fails. A write belongs to its enclosing units, innermost first.
 *
 * @param number the unit's index in its run
 * @param parent the enclosing unit, or null for the outermost
 * @param kind the effect of the unit's outcome on its rows
 * @param what a readable description
 */
record Unit(int number, @Nullable Unit parent, Kind kind, String what) implements Serializable {

    /** Determines how a unit's outcome affects the rows written in it. */
    enum Kind {
        /** A global transaction: its rows exist if it commits. */
        GLOBAL,
        /** A scope outside any global transaction: its rows exist if their local transactions succeed. */
        APART,
        /** A local transaction, or part of one: its rows are rolled back if it fails. */
        LOCAL,
        /** A local transaction that is independent of the enclosing one and belongs to no global transaction. */
        LOCAL_NEW,
        /** A call, or one execution of it: it leaves no rows if it fails. */
        CALL
    }
}
