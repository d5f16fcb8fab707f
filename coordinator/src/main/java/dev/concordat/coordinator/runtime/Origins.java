package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.OpenReport;
import dev.concordat.protocol.internal.Origin;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the origins in the reports of open transactions, for aborts that the initiator does not request.
 * Thread-safe.
 */
public final class Origins {

    /** An origin outlives its reports, which end at the transaction's timeout, just before its abort. */
    static final int CAPACITY = 10_000;

    private final Supplier<CoordinatorState> state;
    private final SequencedMap<TransactionId, Origin> reported = new LinkedHashMap<>();

    Origins(Supplier<CoordinatorState> state) {
        this.state = state;
    }

    /** Remembers the origins in a report. The least recently reported ones are forgotten first. */
    public synchronized void record(OpenReport report) {
        for (OpenReport.OpenTransaction open : report.transactions()) {
            Origin origin = Origin.of(open.initiator(), open.name());
            if (origin != null) {
                TransactionId id = TransactionId.parse(open.transaction());
                Origin earlier = reported.get(id);
                // The reports of called services have no label.
                reported.putLast(
                        id, origin.withLabel(open.label() == null && earlier != null ? earlier.label() : open.label()));
            }
            if (reported.size() > CAPACITY) {
                reported.pollFirstEntry();
            }
        }
    }

    /** Returns the reported origin of a transaction. Services do not know that of a plain REST caller, and report a placeholder. */
    public synchronized @Nullable Origin of(TransactionId transaction) {
        boolean hasTicket = state.get().table().find(transaction) instanceof Active active && active.calls() != null;
        return hasTicket ? null : reported.get(transaction);
    }
}
