package dev.concordat.coordinator.history;

import dev.concordat.protocol.TransactionId;

/**
 * Identifies an operator action, regardless of which node records it. Ids sort by the time of the action.
 *
 * @param value in the format of a transaction id
 */
record ActionId(String value) {

    /**
     * Parses an id, ignoring case.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static ActionId parse(String text) {
        return new ActionId(TransactionId.parse(text).value());
    }
}
