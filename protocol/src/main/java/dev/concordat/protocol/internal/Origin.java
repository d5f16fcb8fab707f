package dev.concordat.protocol.internal;

import org.jspecify.annotations.Nullable;

/**
 * Where a transaction began. It is only shown to operators, and no decision depends on it.
 *
 * @param initiator the service that began the transaction
 * @param name the transaction's name
 */
public record Origin(String initiator, String name) {

    /** Returns the origin with bounded, printable names; null unless both are given. */
    public static @Nullable Origin of(@Nullable String initiator, @Nullable String name) {
        return initiator == null || initiator.isEmpty() || name == null || name.isEmpty()
                ? null
                : new Origin(DisplayNames.of(initiator), DisplayNames.of(name));
    }
}
