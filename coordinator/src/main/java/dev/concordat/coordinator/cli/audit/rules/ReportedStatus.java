package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.TransactionView;
import java.time.Instant;

/** The status that the coordinators report for a transaction. */
public sealed interface ReportedStatus {

    /** The coordinators know the transaction. */
    record Known(TransactionView view) implements ReportedStatus {}

    /** It was never seen (404). */
    record Unknown() implements ReportedStatus {}

    /** It is too old to be known (410). */
    record Forgotten() implements ReportedStatus {}

    /**
     * Its decision may have been lost in a restore or with an earlier log, which implies neither commit nor abort (410).
     *
     * @param until no outcome is presumed for transactions created up to this time
     */
    record Lost(Instant until) implements ReportedStatus {}
}
