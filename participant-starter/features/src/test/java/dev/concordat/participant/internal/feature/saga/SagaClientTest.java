package dev.concordat.participant.internal.feature.saga;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.coordinator.request.RequestResult.NotDelivered;
import dev.concordat.protocol.internal.json.JsonValue;
import org.junit.jupiter.api.Test;

class SagaClientTest {

    @Test
    void aFailedHandshakeIsTheReasonOfTheAbort() {
        NotDelivered result = new NotDelivered(NotDelivered.TLS_FAILURE + "https://localhost");

        assertThat(new SagaClient.Reply(0, false, JsonValue.MISSING, result.toString()).abortReason())
                .isEqualTo("tls-failure");
    }
}
