package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.OutcomesRequest;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries the outcomes of prepared branches. */
final class OutcomeClient {

    private static final Logger LOG = LoggerFactory.getLogger(OutcomeClient.class);
    private static final int OK = 200;

    private final Json json = Json.wire();
    private final CoordinatorTransport transport;

    OutcomeClient(CoordinatorTransport transport) {
        this.transport = transport;
    }

    Optional<OutcomesResponse> outcomes(List<Inquiry> inquiries, Duration budget) {
        String body = json.write(new OutcomesRequest(inquiries));
        String legacyBody = json.write(new OutcomesRequest(
                inquiries.stream().map(Inquiry::withoutParticipant).toList()));
        if (!(transport.sendWithFallback("/v1/outcomes", body, legacyBody, budget)
                instanceof RequestResult.Responded response)) {
            return Optional.empty();
        }
        if (response.status() == OK) {
            try {
                return Optional.of(json.read(response.body(), OutcomesResponse.class));
            } catch (JsonException e) {
                LOG.warn("A coordinator's response about branches in doubt is malformed", e);
                return Optional.empty();
            }
        }
        List<Inquiry> rest = withoutFutureIds(inquiries, ResponseBodies.tree(response.body()));
        return rest.isEmpty() || rest.size() == inquiries.size() ? Optional.empty() : outcomes(rest, budget);
    }

    /** A coordinator up to 0.6 rejects the whole request for one id from the future. Later ids are in the future too. */
    private static List<Inquiry> withoutFutureIds(List<Inquiry> inquiries, JsonValue problem) {
        String rejected = problem.path("transaction").asString("");
        return ProblemType.slugOf(problem.path("type").asString("")).equals("id-from-the-future")
                ? inquiries.stream()
                        .filter(inquiry -> inquiry.transaction().compareTo(rejected) < 0)
                        .toList()
                : inquiries;
    }
}
