package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.CancelCause;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.OutcomesRequest;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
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

    Optional<OutcomesResponse> outcomes(List<Inquiry> inquiries, boolean withCauses, Duration budget) {
        String path = withCauses ? "/v1/outcomes?" + CancelCause.PARAMETER + "=true" : "/v1/outcomes";
        String body = json.write(new OutcomesRequest(inquiries));
        if (!(transport.send("POST", path, body, budget) instanceof RequestResult.Responded response)
                || response.status() != OK) {
            return Optional.empty();
        }
        try {
            return Optional.of(json.read(response.body(), OutcomesResponse.class));
        } catch (JsonException e) {
            LOG.warn("A coordinator's response about branches in doubt is malformed", e);
            return Optional.empty();
        }
    }
}
