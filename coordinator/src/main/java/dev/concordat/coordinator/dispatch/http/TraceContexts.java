package dev.concordat.coordinator.dispatch.http;

import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Propagates the trace contexts of a call's transactions. A single context goes into the header, where tracing
 * libraries expect it. If there are several, the header has one of them and each branch carries its own.
 */
final class TraceContexts {

    private final Map<TransactionId, TraceParent> byTransaction;
    private final @Nullable String header;
    private final boolean hasMultiple;

    TraceContexts(Map<TransactionId, TraceParent> byTransaction) {
        this.byTransaction = byTransaction;
        this.header = byTransaction.values().stream()
                .findFirst()
                .map(TraceParent::toString)
                .orElse(null);
        this.hasMultiple = byTransaction.values().stream().distinct().limit(2).count() > 1;
    }

    /** Returns the header value, or null if no transaction is traced. */
    @Nullable
    String header() {
        return header;
    }

    /** Returns the trace context to send with a branch, or null if the header already has it. */
    @Nullable
    String forBranch(TransactionId transaction) {
        TraceParent trace = hasMultiple ? byTransaction.get(transaction) : null;
        return trace == null ? null : trace.toString();
    }
}
