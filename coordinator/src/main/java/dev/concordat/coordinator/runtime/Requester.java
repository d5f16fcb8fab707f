package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Header;
import dev.concordat.protocol.TraceParent;
import org.jspecify.annotations.Nullable;

/**
 * On whose behalf something is asked.
 *
 * @param principal by which it owns transactions; {@link Header#NO_NAME} if it has no name of its own; null for who
 *     asks in nobody's name and is stopped by no owner
 * @param operator by which it is remembered when it decides what belongs to others; null if it may not
 * @param trace of which the call is part; null for none
 */
public record Requester(
        @Nullable String principal,
        @Nullable String operator,
        @Nullable TraceParent trace) {

    /** Stopped by no owner. */
    public static final Requester NOBODY = new Requester(null, null, null);
}
