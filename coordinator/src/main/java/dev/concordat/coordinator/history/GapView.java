package dev.concordat.coordinator.history;

import java.time.Instant;

/**
 * The API representation of a gap. Transactions created in this range may be missing, because the coordinators forgot
 * them before they were written to the history.
 */
record GapView(Instant from, Instant to) {}
