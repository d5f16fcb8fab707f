package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.TransactionReader;
import dev.concordat.protocol.TransactionView;
import tools.jackson.databind.JsonNode;

/**
 * A transaction with the fields that {@link TransactionView} has no components for. Older coordinators send neither.
 *
 * @param initiator the service that began it; empty if that is unknown
 * @param cause the sentence that explains an abort; empty if there is none
 */
record ShownTransaction(TransactionView view, String initiator, String cause) {

    static ShownTransaction of(JsonNode body) {
        return new ShownTransaction(
                TransactionReader.view(body),
                body.path("initiator").asString(""),
                body.path("cause").asString(""));
    }

    static ShownTransaction of(TransactionView view) {
        return new ShownTransaction(view, "", "");
    }

    /** Returns the cause, or else the abort reason; empty unless the decision is to abort. */
    String reason() {
        return cause.isEmpty() && view.reason() != null ? view.reason() : cause;
    }
}
