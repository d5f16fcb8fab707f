package dev.concordat.coordinator.history;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.concordat.protocol.TransactionView;
import java.time.Instant;

/**
 * The API representation of a transaction in the history: a {@link TransactionView} plus the history's own fields.
 *
 * @param recordedAt when it was written to the history
 */
record HistoryView(@JsonUnwrapped TransactionView view, Instant recordedAt) {}
