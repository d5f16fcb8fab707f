package dev.concordat.participant.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Authority;
import dev.concordat.verification.support.Certified;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests coordinators that use HTTPS and require a client certificate. */
class CoordinatorTlsTest {

    private static final Duration SOON = Duration.ofMillis(300);
    private static final Duration BUDGET = Duration.ofSeconds(20);

    private static final Authority COORDINATORS = Authority.named("coordinators");
    private static final Authority SERVICES = Authority.named("services");

    /** A CA with the same name, so that the client presents its certificates to servers that request the real CA's. */
    private static final Authority IMPOSTOR = Authority.named("services");

    private final StubCoordinator coordinator =
            new StubCoordinator(COORDINATORS.certify("n1").trusting(SERVICES));

    private final AtomicReference<SSLContext> own =
            new AtomicReference<>(SERVICES.certify("bank").trusting(COORDINATORS));
    private final CoordinatorTransport transport = new CoordinatorTransport(new CoordinatorSettings(
            List.of(URI.create(coordinator.url())), null, BUDGET, BUDGET, BUDGET, own::get, false));

    @AfterEach
    void stop() {
        coordinator.close();
    }

    private RequestResult ask(Duration budget) {
        return transport.send("GET", "/v1/participants", null, budget);
    }

    @Test
    void coordinatorSeesTheClientCertificateAndItsRenewal() {
        assertThat(ask(BUDGET)).isInstanceOf(RequestResult.Answered.class);

        own.set(SERVICES.certify("bank renewed").trusting(COORDINATORS));
        assertThat(ask(BUDGET)).isInstanceOf(RequestResult.Answered.class);

        assertThat(coordinator.subjects()).containsExactly("CN=bank", "CN=bank renewed");
    }

    /** The reason is not asserted, because it is known only if it arrives before the connection closes. */
    @Test
    void missingExpiredOrForeignCertificateIsRejected() {
        for (SSLContext refused : List.of(
                Certified.nobodyTrusting(COORDINATORS),
                SERVICES.expired("bank").trusting(COORDINATORS),
                IMPOSTOR.certify("bank").trusting(COORDINATORS))) {
            own.set(refused);
            assertThat(ask(SOON)).isNotInstanceOf(RequestResult.Answered.class);
        }

        assertThat(coordinator.requests()).isEmpty();
    }

    @Test
    void coordinatorOfAnotherCaGetsNoRequestAndTheErrorHasARemedy() {
        own.set(SERVICES.certify("bank").trusting(SERVICES));

        // On a busy machine the request may time out before the certificate arrives.
        await().untilAsserted(() -> assertThat(ask(SOON))
                .isInstanceOfSatisfying(RequestResult.NotDelivered.class, result -> assertThat(result.toString())
                        .contains("no authority that is trusted here")
                        .contains("concordat.coordinator.ssl-bundle")));
        assertThat(coordinator.requests()).isEmpty();
    }
}
