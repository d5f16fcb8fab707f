package dev.concordat.coordinator.console;

import org.jspecify.annotations.Nullable;

/**
 * The console's links to resources outside this node.
 *
 * @param history whether this node can look up finished transactions in a history
 * @param traceUrl the URL template for a transaction's trace, with {@link #TRACE} for the trace id or {@link
 *     #TRANSACTION} for the transaction id; null for no link
 */
public record ConsoleSettings(boolean history, @Nullable String traceUrl) {

    /** The placeholder for the trace id. */
    public static final String TRACE = "{trace}";

    /** The placeholder for the transaction id. */
    public static final String TRANSACTION = "{transaction}";
}
