package dev.concordat.coordinator.cli.audit.judgement;

import dev.concordat.protocol.TransactionView;
import java.time.Instant;

/** What the coordinators say of a transaction. */
public sealed interface Word {

    /** They know it. */
    record Known(TransactionView view) implements Word {}

    /** It was never seen (404). */
    record Unknown() implements Word {}

    /** It is too old to be known (410). */
    record Forgotten() implements Word {}

    /**
     * Its decision may have been lost in a restore, which says neither commit nor abort (410).
     *
     * @param until of what was created up to then nothing is presumed
     */
    record Lost(Instant until) implements Word {}
}
