package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TransactionId;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What has become of an operator's action. An action that takes a while is recorded twice under one id: as unknown before it
 * runs, so that none is missing, and then with its result.
 *
 * @param id chosen by the node that runs the action
 * @param detail why it is not done
 */
public record ActionResult(
        TransactionId id, Kind kind, @Nullable String detail) {

    /** Only an unknown result can be replaced. */
    public enum Kind {
        DONE,
        /** There was nothing to do. */
        UNCHANGED,
        REFUSED,
        /** It began and broke off. */
        FAILED,
        UNKNOWN;

        public String wireName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
