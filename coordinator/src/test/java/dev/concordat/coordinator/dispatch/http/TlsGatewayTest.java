package dev.concordat.coordinator.dispatch.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.concordat.coordinator.dispatch.BranchKey;
import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.dispatch.ParticipantCall;
import dev.concordat.coordinator.dispatch.Verb;
import dev.concordat.coordinator.security.AllowedUrls;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.TestCa;
import dev.concordat.verification.support.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests callbacks to a participant that accepts only its coordinators' client certificates. */
class TlsGatewayTest {

    private static final TestCa SERVICES = TestCa.named("services");
    private static final TestCa COORDINATORS = TestCa.named("coordinators");

    /** Has the real CA's name, so that clients present its certificates to a server that requests the real CA's. */
    private static final TestCa IMPOSTOR = TestCa.named("coordinators");

    private final List<String> callers = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicReference<SSLContext> own =
            new AtomicReference<>(COORDINATORS.issue("coordinator").sslContext(SERVICES));
    private final HttpsServer participant;
    private final AllowedUrls allowed = AllowedUrls.of(List.of("https://127.0.0.1"));
    private final GatewaySettings settings = GatewaySettings.defaults("c", null, own::get);

    TlsGatewayTest() throws IOException {
        participant = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    }

    @BeforeEach
    void start() {
        participant.setExecutor(threads);
        participant.setHttpsConfigurator(
                new HttpsConfigurator(SERVICES.issue("bank-a").sslContext(COORDINATORS)) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters wanted = getSSLContext().getDefaultSSLParameters();
                        wanted.setNeedClientAuth(true);
                        parameters.setSSLParameters(wanted);
                    }
                });
        participant.createContext("/", exchange -> {
            callers.add(((HttpsExchange) exchange)
                    .getSSLSession()
                    .getPeerPrincipal()
                    .getName());
            exchange.getRequestBody().readAllBytes();
            byte[] response = "{\"results\":[]}".getBytes(UTF_8);
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(200, response.length);
            exchange.getResponseBody().write(response);
            exchange.close();
        });
        participant.start();
    }

    @AfterEach
    void stop() {
        participant.stop(0);
        threads.shutdownNow();
    }

    private CallResult post() throws IOException {
        try (ConnectionPool pool = new ConnectionPool("test", settings, allowed)) {
            return post(pool);
        }
    }

    private CallResult post(ConnectionPool pool) {
        BranchKey key = new BranchKey(new TransactionId("01ARZ3NDEKTSV4RRFFQ69G5FAV"), new BranchId("1"));
        return new HttpGateway(pool, settings, allowed)
                .post(new ParticipantCall(
                        "https://127.0.0.1:" + participant.getAddress().getPort(),
                        null,
                        Verb.COMMIT,
                        List.of(key),
                        Map.of(),
                        Duration.ofSeconds(20)));
    }

    @Test
    void theParticipantSeesTheCertificateOfItsCoordinator() throws IOException {
        assertThat(post()).isEqualTo(new CallResult.Responded(List.of()));

        assertThat(callers).containsExactly("CN=coordinator");
    }

    /**
     * The rejection follows the client's side of the handshake: the client usually receives the reason, but sometimes
     * only a closed connection.
     */
    @Test
    void participantRejectsAClientWithoutACertificateOfTheCoordinatorCa() throws IOException {
        own.set(IMPOSTOR.issue("coordinator").sslContext(SERVICES));
        assertThat(post()).isInstanceOfAny(CallResult.NotReached.class, CallResult.NoResponse.class);

        own.set(TlsIdentity.anonymousSslContext(SERVICES));
        assertThat(post()).isInstanceOfAny(CallResult.NotReached.class, CallResult.NoResponse.class);

        assertThat(callers).isEmpty();
    }

    @Test
    void sendsNothingToAParticipantOfAnUntrustedCa() throws IOException {
        own.set(COORDINATORS.issue("coordinator").sslContext(COORDINATORS));

        assertThat(post())
                .isInstanceOfSatisfying(
                        CallResult.NotReached.class,
                        refused -> assertThat(refused.reason()).startsWith("no connection by TLS: "));
        assertThat(callers).isEmpty();
    }

    @Test
    void presentsAChangedCertificateFromTheNextConnectionOn() throws IOException {
        try (ConnectionPool pool = new ConnectionPool("test", settings, allowed)) {
            post(pool);
            own.set(COORDINATORS.issue("renewed").sslContext(SERVICES));
            post(pool);
        }
        assertThat(callers).containsExactly("CN=coordinator", "CN=renewed");
    }
}
