package dev.concordat.coordinator.dispatch;

import dev.concordat.protocol.Decision;
import java.util.Locale;

/** The kind of order sent to a participant, with its path below the base address (contract.md 3). */
public enum Verb {
    PREPARE,
    COMMIT,
    ABORT;

    public String path() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Verb of(Decision decision) {
        return switch (decision) {
            case COMMIT -> COMMIT;
            case ABORT -> ABORT;
        };
    }
}
