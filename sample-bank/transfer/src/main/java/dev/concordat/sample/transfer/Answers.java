package dev.concordat.sample.transfer;

import dev.concordat.sample.Problem;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Creates the JSON responses to transfer requests. */
@Component
class Answers {

    private final JsonMapper json;

    Answers(JsonMapper json) {
        this.json = json;
    }

    Answer committed(String transaction) {
        return new Answer(201, json.writeValueAsString(new Committed(transaction, "committed")));
    }

    Answer refused(Problem problem) {
        return new Answer(problem.status().value(), json.writeValueAsString(problem.toDetail()));
    }

    /**
     * The response body of a committed transfer.
     *
     * @param transaction id of the global transaction
     * @param status the transaction's status, as the coordinators name it
     */
    record Committed(String transaction, String status) {}
}
