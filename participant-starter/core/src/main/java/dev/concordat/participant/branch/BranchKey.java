package dev.concordat.participant.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;

/** Identifies a branch across all global transactions. */
public record BranchKey(TransactionId transaction, BranchId branch) {
    @Override
    public String toString() {
        return transaction + "/" + branch;
    }
}
