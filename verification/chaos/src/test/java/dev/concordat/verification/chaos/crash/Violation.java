package dev.concordat.verification.chaos.crash;

import java.util.List;

/** Signals a broken guarantee. Any other failure of a scenario means only that it could not be run. */
final class Violation extends AssertionError {

    private static final long serialVersionUID = 1L;

    private Violation(String message) {
        super(message);
    }

    /** Throws if the list contains a violation. */
    static void unlessEmpty(List<String> violations) {
        if (!violations.isEmpty()) {
            throw new Violation(String.join("; ", violations));
        }
    }

    /** Throws if the condition is false. */
    static void unless(boolean holds, String violations) {
        if (!holds) {
            throw new Violation(violations);
        }
    }
}
