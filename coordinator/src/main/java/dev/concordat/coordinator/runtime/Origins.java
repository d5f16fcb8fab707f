package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.FeatureLevels;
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
 * Supplies the origin for a command. It is null while some node could not read it, so an upgrade fails no request. For aborts
 * that the initiator does not request, this node remembers the origins in the reports of open transactions. Thread-safe.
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
                reported.putLast(TransactionId.parse(open.transaction()), origin);
            }
            if (reported.size() > CAPACITY) {
                reported.pollFirstEntry();
            }
        }
    }

    /** Returns the reported origin of a transaction. Services do not know that of a plain REST caller, and report a placeholder. */
    public synchronized @Nullable Origin of(TransactionId transaction) {
        boolean hasTicket = state.get().table().find(transaction) instanceof Active active && active.calls() != null;
        return hasTicket ? null : ifWritable(reported.get(transaction));
    }

    /** Returns the origin that a request has sent. */
    public @Nullable Origin ifWritable(@Nullable Origin origin) {
        return origin == null || state.get().nodes().level() < FeatureLevels.ORIGINS ? null : origin;
    }
}
