package dev.concordat.sample.transfer;

import dev.concordat.sample.Problem;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Creates the JSON responses to transfer requests. */
@Component
class TransferResponses {

    private final JsonMapper json;

    TransferResponses(JsonMapper json) {
        this.json = json;
    }

    TransferResponse committed(String transaction) {
        return new TransferResponse(201, json.writeValueAsString(new Committed(transaction, "committed")));
    }

    TransferResponse refused(Problem problem) {
        return new TransferResponse(problem.status().value(), json.writeValueAsString(problem.toDetail()));
    }

    /**
     * The response body of a committed transfer.
     *
     * @param transaction id of the global transaction
     * @param status the transaction's status, as the coordinators name it
     */
    record Committed(String transaction, String status) {}
}
