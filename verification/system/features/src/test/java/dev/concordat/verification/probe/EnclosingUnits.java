package dev.concordat.verification.probe;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The units that determine whether a written row must exist.
 *
 * @param units the units that must all succeed for the row to exist
 * @param global the global transaction whose decision the row follows, or null if there is none
 */
record EnclosingUnits(List<Unit> units, @Nullable Unit global) {
    EnclosingUnits {
        units = List.copyOf(units);
    }

    /** Computes the dependencies of a row that is written in the given unit. */
    static EnclosingUnits of(Unit innermost) {
        List<Unit> locals = new ArrayList<>();
        List<Unit> calls = new ArrayList<>();
        for (Unit unit = innermost; unit != null; unit = unit.parent()) {
            switch (unit.kind()) {
                // Work in another service or thread is not part of a local transaction around the call.
                case LOCAL, LOCAL_NEW -> {
                    if (calls.isEmpty()) {
                        locals.add(unit);
                        if (unit.kind() == Unit.Kind.LOCAL_NEW) {
                            return new EnclosingUnits(locals, null);
                        }
                    }
                }
                case CALL -> calls.add(unit);
                case APART -> {
                    return new EnclosingUnits(locals, null);
                }
                case GLOBAL -> {
                    locals.addAll(calls);
                    return new EnclosingUnits(locals, unit);
                }
            }
        }
        throw new IllegalArgumentException("outside of everything: " + innermost);
    }
}
