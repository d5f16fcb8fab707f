package dev.concordat.coordinator.dispatch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;

/** Identifies one branch of one transaction. */
public record BranchKey(TransactionId transaction, BranchId branch) implements Comparable<BranchKey> {

    @Override
    public int compareTo(BranchKey other) {
        int byTransaction = transaction.compareTo(other.transaction);
        return byTransaction == 0 ? branch.compareTo(other.branch) : byTransaction;
    }
}
