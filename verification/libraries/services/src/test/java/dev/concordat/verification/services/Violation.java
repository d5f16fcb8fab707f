package dev.concordat.verification.services;

/** A broken rule. */
final class Violation extends AssertionError {

    enum Rule {
        /** A request that reported a failure has no effects. */
        ATOMIC,
        /** A committed request has the effects and the response that it has without the starter. */
        TRANSPARENT,
        /** Plain requests read the committed rows and store their writes. Nothing stays changed, open or blocked. */
        CLEAN,
        /** A request ends as the manual says. */
        NO_SURPRISE
    }

    final Rule rule;

    Violation(Rule rule, String message, Throwable cause) {
        super(rule + ": " + message, cause);
        this.rule = rule;
    }

    static void requireEqual(Rule rule, String what, Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new Violation(rule, what + "\n  expected " + expected + "\n  but was  " + actual, null);
        }
    }
}
