package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.CallReport;
import dev.concordat.protocol.internal.TicketContext;
import dev.concordat.protocol.internal.TicketRequest;
import dev.concordat.protocol.internal.TicketView;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;

/** Checks the tickets of plain REST callers, and reports their calls. Thread-safe. */
public final class TicketClient {

    private static final int OK = 200;
    private static final int NO_CONTENT = 204;

    /** Both outlast an election. */
    private static final Duration CHECK_BUDGET = Duration.ofSeconds(5);

    private static final Duration REPORT_BUDGET = Duration.ofSeconds(10);

    /** After this time, the branches inquire anyway. */
    private static final Duration UNCOUNTED_BUDGET = Duration.ofSeconds(3);

    private final Json json = Json.wire();
    private final CoordinatorTransport transport;

    /** The result of a check or a report. */
    public sealed interface Reply {

        /** The transaction is active, and the ticket is its own. */
        record Valid(TicketView view) implements Reply {}

        /** The call is counted. */
        record Counted() implements Reply {}

        /** A coordinator has responded with a problem. */
        record Rejected(String slug, String detail) implements Reply {}

        /** No usable response has arrived. A report may have been logged. */
        record Unknown(String detail) implements Reply {}
    }

    public TicketClient(CoordinatorTransport transport) {
        this.transport = transport;
    }

    public Reply check(TicketContext context) {
        RequestResult result = post(context.transaction(), "ticket", new TicketRequest(context.ticket()), CHECK_BUDGET);
        if (result instanceof RequestResult.Responded response && response.status() == OK) {
            try {
                return new Reply.Valid(json.read(response.body(), TicketView.class));
            } catch (JsonException e) {
                return new Reply.Unknown("the response is malformed: " + e.getMessage());
            }
        }
        return failure(result);
    }

    public Reply report(TransactionId transaction, CallReport report) {
        RequestResult result = post(transaction, "calls", report, REPORT_BUDGET);
        return result instanceof RequestResult.Responded response && response.status() == NO_CONTENT
                ? new Reply.Counted()
                : failure(result);
    }

    /** Returns immediately. If the request is lost, inquiries end the branches. */
    public void reportUncounted(TransactionId transaction, CallReport call) {
        transport.postInBackground(DecisionClient.path(transaction, "uncounted"), json.write(call), UNCOUNTED_BUDGET);
    }

    private RequestResult post(TransactionId transaction, String request, Object body, Duration budget) {
        return transport.send("POST", DecisionClient.path(transaction, request), json.write(body), budget);
    }

    private static Reply failure(RequestResult result) {
        if (result instanceof RequestResult.Responded response) {
            JsonValue problem = ResponseBodies.tree(response.body());
            return new Reply.Rejected(
                    ProblemType.slugOf(problem.path("type").asString("")),
                    problem.path("detail").asString(""));
        }
        return new Reply.Unknown(result.toString());
    }
}
