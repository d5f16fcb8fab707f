package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsServer;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.internal.discovery.AddressRange;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.TestCa;
import dev.concordat.verification.support.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests one URL whose host name has several addresses. Only Linux has more than one loopback address by default. */
@EnabledOnOs(OS.LINUX)
class DnsNodesTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final TestCa CA = TestCa.named("coordinators");

    private final int port = Ports.free();
    private final Map<String, HttpServer> servers = new HashMap<>();
    private final AtomicReference<List<String>> records = new AtomicReference<>(List.of("127.0.0.2", "127.0.0.3"));

    @AfterEach
    void stop() {
        servers.values().forEach(server -> server.stop(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void failsOverBetweenAddressesAndKeepsTheHostHeader(String scheme) throws IOException {
        SSLContext tls = scheme.equals("https") ? CA.issue("proxy").sslContext(CA) : null;
        serve("127.0.0.2", tls);
        serve("127.0.0.3", tls);
        CoordinatorTransport transport = transport(scheme);
        assertThat(get(transport, BUDGET)).hasToString("status 200 127.0.0.2 localhost:" + port);

        Objects.requireNonNull(servers.remove("127.0.0.2")).stop(0);

        assertThat(get(transport, BUDGET)).hasToString("status 200 127.0.0.3 localhost:" + port);
        assertThat(poll(transport, 0)).isEqualTo("127.0.0.3 localhost:" + port);
    }

    @Test
    void countsEachAddressOfASecureNameOnce() {
        assertThat(transport("https").nodeCount()).isEqualTo(2);
    }

    @Test
    void followsALeaderThatIsAnnouncedUnderItsOwnName() throws IOException {
        serve("127.0.0.2", null);
        serve("127.0.0.3", null);
        CoordinatorTransport transport = new CoordinatorTransport(
                settings("http"),
                host -> host.equals("leader.test") ? InetAddress.getAllByName("127.0.0.3") : resolve(host));

        transport.preferLeader("http://leader.test:" + port);

        await().atMost(BUDGET)
                .untilAsserted(() -> assertThat(poll(transport, 0)).isEqualTo("127.0.0.3 localhost:" + port));
    }

    @Test
    void requestInFlightFollowsChangedRecords() throws IOException {
        CoordinatorTransport transport = transport("http");
        serve("127.0.0.5", null);
        records.set(List.of("127.0.0.4", "127.0.0.5"));

        assertThat(get(transport, BUDGET).toString()).startsWith("status 200 127.0.0.5");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void findsMovedNodesWhileTheJvmCachesTheirOldAddresses(int addresses) throws IOException {
        Map<String, InetAddress[]> cache = new ConcurrentHashMap<>();
        records.set(List.of("127.0.0.2", "127.0.0.3").subList(0, addresses));
        CoordinatorTransport transport = new CoordinatorTransport(settings("http"), host -> {
            cache.putIfAbsent(host, resolve(host));
            return Objects.requireNonNull(cache.get(host));
        });
        serve("127.0.0.4", null);
        records.set(List.of("127.0.0.4", "127.0.0.5").subList(0, addresses));

        assertThat(get(transport, BUDGET)).hasToString("status 200 127.0.0.4 localhost:" + port);
    }

    @Test
    void keepsTheAddressesWhileTheNameDoesNotResolve() {
        NodeLookup lookup =
                new NodeLookup(NodeSource.of(List.of(URI.create("http://localhost:" + port))), this::resolve);
        List<Endpoint> before = lookup.find();
        records.set(List.of());

        assertThat(lookup.find()).hasSize(2).isEqualTo(before);
    }

    @Test
    void verifiesTheCertificateAgainstTheNameAtEveryAddress() throws IOException {
        serve("127.0.0.3", CA.issue("n3").sslContext(CA));
        CoordinatorTransport transport = transport("https");

        assertThat(get(transport, BUDGET).toString()).startsWith("status 200 127.0.0.3");
        assertThat(poll(transport, 0)).startsWith("127.0.0.3");
    }

    @Test
    void rejectsACertificateForAnotherName() throws IOException {
        serve("127.0.0.3", CA.issue("n3").sslContext(CA));
        CoordinatorSettings settings = settings("https");
        Endpoint node = new Endpoint(URI.create("https://other.test:" + port), InetAddress.getByName("127.0.0.3"));
        NodeConnections connections = new NodeConnections(
                settings, new ClientThreads(), new NodeResolver(InetAddress::getAllByName, System::nanoTime));

        assertThatThrownBy(() -> connections.open(node, System.nanoTime() + BUDGET.toNanos()))
                .isInstanceOf(SSLHandshakeException.class);
    }

    private static RequestResult get(CoordinatorTransport transport, Duration budget) {
        return transport.send("GET", "/v1/participants", null, budget);
    }

    private static String poll(CoordinatorTransport transport, int nodeOffset) throws IOException {
        return transport
                .sendOnce(nodeOffset, "/v1/polls", Map.of(), "{}", BUDGET)
                .body();
    }

    private CoordinatorTransport transport(String scheme) {
        return new CoordinatorTransport(settings(scheme), this::resolve);
    }

    private CoordinatorSettings settings(String scheme) {
        SSLContext tls = TlsIdentity.anonymousSslContext(CA);
        return new CoordinatorSettings(
                NodeSource.of(List.of(URI.create(scheme + "://localhost:" + port))),
                null,
                BUDGET,
                BUDGET,
                BUDGET,
                () -> tls,
                false);
    }

    private InetAddress[] resolve(String host) throws UnknownHostException {
        InetAddress[] addresses =
                records.get().stream().map(AddressRange::literal).toArray(InetAddress[]::new);
        if (addresses.length == 0) {
            throw new UnknownHostException(host);
        }
        return addresses;
    }

    private void serve(String address, @Nullable SSLContext tls) throws IOException {
        InetSocketAddress socket = new InetSocketAddress(InetAddress.getByName(address), port);
        HttpServer server = tls == null ? HttpServer.create(socket, 0) : HttpsServer.create(socket, 0);
        if (tls != null) {
            ((HttpsServer) server).setHttpsConfigurator(new HttpsConfigurator(tls));
        }
        server.createContext("/", exchange -> respond(exchange, address));
        server.start();
        servers.put(address, server);
    }

    private static void respond(HttpExchange exchange, String address) throws IOException {
        try (exchange) {
            if (exchange instanceof HttpsExchange secure
                    && !((ExtendedSSLSession) secure.getSSLSession())
                            .getRequestedServerNames()
                            .contains(new SNIHostName("localhost"))) {
                exchange.sendResponseHeaders(421, -1);
                return;
            }
            byte[] body =
                    (address + " " + exchange.getRequestHeaders().getFirst("Host")).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
