package dev.concordat.protocol.internal;

import org.jspecify.annotations.Nullable;

/**
 * Where a transaction began. It is only shown to operators, and no decision depends on it.
 *
 * @param initiator the service that began the transaction
 * @param name the transaction's name
 * @param label the transaction's business key, which only its initiator knows
 */
public record Origin(
        String initiator, String name, @Nullable String label) {

    public Origin(String initiator, String name) {
        this(initiator, name, null);
    }

    /** Returns this origin with the label, made bounded and printable. */
    public Origin withLabel(@Nullable String text) {
        return new Origin(initiator, name, DisplayNames.label(text));
    }

    /** Returns the origin with bounded, printable names; null unless both are given. */
    public static @Nullable Origin of(@Nullable String initiator, @Nullable String name) {
        return initiator == null || initiator.isEmpty() || name == null || name.isEmpty()
                ? null
                : new Origin(DisplayNames.of(initiator), DisplayNames.of(name));
    }
}
