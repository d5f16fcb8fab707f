package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.TestCa;
import dev.concordat.verification.support.TlsIdentity;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests coordinators that use HTTPS and require a client certificate. */
class CoordinatorTlsTest {

    private static final Duration WAIT_LIMIT = Duration.ofMillis(300);
    private static final Duration BUDGET = Duration.ofSeconds(20);

    private static final TestCa COORDINATORS = TestCa.named("coordinators");
    private static final TestCa SERVICES = TestCa.named("services");

    /** A CA with the same name, so that the client presents its certificates to servers that request the real CA's. */
    private static final TestCa IMPOSTOR = TestCa.named("services");

    private final StubCoordinator coordinator =
            new StubCoordinator(COORDINATORS.issue("n1").sslContext(SERVICES));

    private final AtomicReference<SSLContext> own =
            new AtomicReference<>(SERVICES.issue("bank").sslContext(COORDINATORS));
    private final CoordinatorTransport transport = new CoordinatorTransport(new CoordinatorSettings(
            NodeSource.of(List.of(URI.create(coordinator.url()))), null, BUDGET, BUDGET, BUDGET, own::get, false));

    @AfterEach
    void stop() {
        coordinator.close();
    }

    private RequestResult send(Duration budget) {
        return transport.send("GET", "/v1/participants", null, budget);
    }

    @Test
    void coordinatorSeesTheClientCertificateAndItsRenewal() {
        assertThat(send(BUDGET)).isInstanceOf(RequestResult.Responded.class);

        own.set(SERVICES.issue("bank renewed").sslContext(COORDINATORS));
        assertThat(send(BUDGET)).isInstanceOf(RequestResult.Responded.class);

        assertThat(coordinator.subjects()).containsExactly("CN=bank", "CN=bank renewed");
    }

    /** The reason is not asserted, because it is known only if it arrives before the connection closes. */
    @Test
    void missingExpiredOrForeignCertificateIsRejected() {
        for (SSLContext refused : List.of(
                TlsIdentity.anonymousSslContext(COORDINATORS),
                SERVICES.issueExpired("bank").sslContext(COORDINATORS),
                IMPOSTOR.issue("bank").sslContext(COORDINATORS))) {
            own.set(refused);
            assertThat(send(WAIT_LIMIT)).isNotInstanceOf(RequestResult.Responded.class);
        }

        assertThat(coordinator.requests()).isEmpty();
    }

    @Test
    void coordinatorOfAnotherCaGetsNoRequestAndTheErrorHasARemedy() {
        own.set(SERVICES.issue("bank").sslContext(SERVICES));

        // On a busy machine the request may time out before the certificate arrives.
        await().untilAsserted(() -> assertThat(send(WAIT_LIMIT))
                .isInstanceOfSatisfying(
                        RequestResult.NotDelivered.class,
                        result -> assertThat(result.toString())
                                .contains("no authority that is trusted here")
                                .contains("concordat.coordinator.ssl-bundle")));
        assertThat(coordinator.requests()).isEmpty();
    }
}
