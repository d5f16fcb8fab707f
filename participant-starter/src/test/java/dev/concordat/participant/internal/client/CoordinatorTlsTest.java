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

/** Coordinators that speak https, and let in who shows a certificate. */
class CoordinatorTlsTest {

    private static final Duration SOON = Duration.ofMillis(300);
    private static final Duration BUDGET = Duration.ofSeconds(20);

    private static final Authority COORDINATORS = Authority.named("coordinators");
    private static final Authority SERVICES = Authority.named("services");

    /** Of the same name, so that its certificates are shown to those who want one of the other. */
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
    void aCoordinatorSeesWhoAsksAndAfterARenewalTheNewCertificate() {
        assertThat(ask(BUDGET)).isInstanceOf(RequestResult.Answered.class);

        own.set(SERVICES.certify("bank renewed").trusting(COORDINATORS));
        assertThat(ask(BUDGET)).isInstanceOf(RequestResult.Answered.class);

        assertThat(coordinator.subjects()).containsExactly("CN=bank", "CN=bank renewed");
    }

    /** What was refused is known where the reason arrives before the end of the connection, so this is not asked for. */
    @Test
    void whoHasNoCertificateOrAnExpiredOrAForeignOneIsNotHeard() {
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
    void aCoordinatorOfAnotherAuthorityIsToldNothingAndTheReasonNamesTheRemedy() {
        own.set(SERVICES.certify("bank").trusting(SERVICES));

        // On a busy machine the time may be over before the certificate has arrived.
        await().untilAsserted(() -> assertThat(ask(SOON))
                .isInstanceOfSatisfying(RequestResult.NotDelivered.class, result -> assertThat(result.toString())
                        .contains("no authority that is trusted here")
                        .contains("concordat.coordinator.ssl-bundle")));
        assertThat(coordinator.requests()).isEmpty();
    }
}
