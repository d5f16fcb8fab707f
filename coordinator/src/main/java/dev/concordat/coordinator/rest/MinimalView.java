package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.transaction.GlobalTransaction;

/** The response to a commit with {@code Prefer: return=minimal} (RFC 7240). */
record MinimalView(String transaction, String status) {

    static MinimalView of(GlobalTransaction transaction) {
        return new MinimalView(transaction.id().value(), transaction.status().wireName());
    }
}
