package dev.concordat.verification.chaos.oracle;

import java.util.EnumSet;
import java.util.Set;

/**
 * The model against which histories are checked: a transaction as the API presents it to a client, which is a
 * write-once register. Pure.
 */
enum Register {
    ABSENT,
    ACTIVE,
    COMMITTED,
    ABORTED;

    private static final Set<Register> IMPOSSIBLE = Set.of();

    /**
     * Returns the possible states after a call with the given response, or none if that response is impossible in this
     * state.
     */
    Set<Register> after(Operation operation, ObservedResult result) {
        return switch (operation) {
            case BEGIN -> this == ABSENT ? onlyIf(result == ObservedResult.ACTIVE, ACTIVE) : IMPOSSIBLE;
            case ENLIST -> onlyIf(result == ObservedResult.DECIDED ? isDecided() : matches(result), this);
            case COMMIT -> afterCommit(result);
            case ABORT -> afterAbort(result);
            case GET -> onlyIf(matches(result), this);
        };
    }

    /** Returns the states reachable without a call: a begun transaction aborts at its deadline. */
    Set<Register> afterTimeout() {
        return onlyIf(this == ACTIVE, ABORTED);
    }

    private Set<Register> afterCommit(ObservedResult result) {
        return switch (result) {
            case COMMITTED -> onlyIf(this != ABORTED, COMMITTED);
            case ABORTED -> onlyIf(this != COMMITTED, ABORTED);
            case ABSENT -> onlyIf(this == ABSENT, ABSENT);
            case UNKNOWN -> isDecided() ? EnumSet.of(this) : EnumSet.of(COMMITTED, ABORTED);
            default -> IMPOSSIBLE;
        };
    }

    private Set<Register> afterAbort(ObservedResult result) {
        return switch (result) {
            case ABORTED -> onlyIf(this != COMMITTED, ABORTED);
            case COMMITTED -> onlyIf(this == COMMITTED, COMMITTED);
            case UNKNOWN -> isDecided() ? EnumSet.of(this) : EnumSet.of(ABORTED);
            default -> IMPOSSIBLE;
        };
    }

    private boolean isDecided() {
        return this == COMMITTED || this == ABORTED;
    }

    private boolean matches(ObservedResult result) {
        return name().equals(result.name());
    }

    private static Set<Register> onlyIf(boolean possible, Register next) {
        return possible ? EnumSet.of(next) : IMPOSSIBLE;
    }
}
