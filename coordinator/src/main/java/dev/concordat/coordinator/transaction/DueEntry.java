package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TransactionId;

/** An index entry for a transaction that is due at a given time. Ordered by time, then by id. */
record DueEntry(LogTime at, TransactionId id) implements Comparable<DueEntry> {

    @Override
    public int compareTo(DueEntry other) {
        int byTime = at.compareTo(other.at);
        return byTime == 0 ? id.compareTo(other.id) : byTime;
    }
}
