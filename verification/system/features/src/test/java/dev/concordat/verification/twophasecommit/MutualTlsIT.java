package dev.concordat.verification.twophasecommit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.concordat.protocol.internal.id.TransactionIds;
import dev.concordat.verification.bookshop.BranchStoreClient;
import dev.concordat.verification.bookshop.Checkout;
import dev.concordat.verification.bookshop.Sales;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.TestCa;
import dev.concordat.verification.support.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests a coordinator, a participant and an initiator that all require mutual TLS. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("campaign")
class MutualTlsIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TestCa AUTHORITY = TestCa.named("everybody");

    /**
     * An untrusted CA with the same name, so that clients present its certificates when a server requests the trusted
     * CA.
     */
    private static final TestCa IMPOSTOR = TestCa.named("everybody");

    private final SharedServers sharedServers = SharedServers.shared();

    @TempDir
    static Path certificates;

    private JavaProcess node;
    private Shops branch;
    private Shops shop;

    @BeforeAll
    void start() throws IOException {
        Files.writeString(certificates.resolve("everybody.crt"), AUTHORITY.pem());
        node = startNode();
        await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> status("ops", "/actuator/health/readiness") == 200);
        branch = new Shops("mtlsbranch", sharedServers, service("mtlsbranch"));
        shop = new Shops("mtlsshop", sharedServers, service("mtlsshop", "bookshop.branch=" + branch.url()));
    }

    @AfterAll
    void stop() {
        Stream.of(shop, branch).filter(each -> each != null).forEach(Shops::close);
        node.kill();
    }

    private JavaProcess startNode() throws IOException {
        Path data = Files.createTempDirectory("concordat-certified-");
        List<String> arguments = Stream.concat(
                        Stream.of(
                                "server.ssl.client-auth=need",
                                "concordat.participants.ssl-bundle=own",
                                "concordat.participants.allowed-urls=https://127.0.0.1",
                                "concordat.security.certificates.operators=ops"),
                        bundle("n1"))
                .map(setting -> "--" + setting)
                .toList();
        return SharedServers.launcher()
                .start(
                        CoordinatorNode.single("certified", data.resolve("log"))
                                .withHttps("own")
                                .with(arguments),
                        Path.of("target/site-logs/certified.log"),
                        ProcessReaper.start(data));
    }

    /**
     * Returns a service's settings. Its certificate carries its participant name, because a coordinator does not let a
     * principal act for another participant.
     */
    private String[] service(String name, String... extra) {
        return Stream.of(
                        Stream.of(
                                "server.ssl.bundle=own",
                                "server.ssl.client-auth=need",
                                "spring.http.clients.ssl.bundle=own",
                                "concordat.coordinator.urls=" + node.url(),
                                "concordat.coordinator.ssl-bundle=own"),
                        bundle(name),
                        Stream.of(extra))
                .flatMap(settings -> settings)
                .toArray(String[]::new);
    }

    private Stream<String> bundle(String name) {
        AUTHORITY.issue(name).write(certificates, name);
        return Stream.of(
                "spring.ssl.bundle.watch.file.quiet-period=200ms",
                "spring.ssl.bundle.pem.own.reload-on-update=true",
                "spring.ssl.bundle.pem.own.keystore.certificate=" + certificates.resolve(name + ".crt"),
                "spring.ssl.bundle.pem.own.keystore.private-key=" + certificates.resolve(name + ".key"),
                "spring.ssl.bundle.pem.own.truststore.certificate=" + certificates.resolve("everybody.crt"));
    }

    private int status(String name, String path) throws IOException, InterruptedException {
        return send(AUTHORITY.issue(name).sslContext(AUTHORITY), path).statusCode();
    }

    private HttpResponse<String> send(SSLContext context, String path) throws IOException, InterruptedException {
        Http http = new Http(LIMIT, context);
        try (HttpClient connections = http.client()) {
            return http.get(URI.create(node.url() + path));
        }
    }

    private Certificate nodeCertificate() throws IOException, InterruptedException {
        try {
            return send(AUTHORITY.issue("ops").sslContext(AUTHORITY), "/v1/cluster")
                    .sslSession()
                    .orElseThrow()
                    .getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void sell(String book) throws Exception {
        shop.bean(Checkout.class).buy(() -> {
            shop.bean(Sales.class).sell(book);
            shop.bean(BranchStoreClient.class).sell(book, BranchStoreClient.ClientKind.REST_CLIENT);
        });
    }

    private void assertSold(String book) {
        await().atMost(LIMIT).until(() -> sharedServers.prepared().isEmpty());
        assertThat(shop.traces(book)).containsExactly("usual.receipt", "usual.sale");
        assertThat(branch.traces(book)).containsExactly("usual.receipt", "usual.sale", "warehouse.receipt");
    }

    @Test
    void transactionCommitsOverMutualTlsAndListsItsParticipant() throws Exception {
        sell("certified");

        assertSold("certified");
        assertThat(send(AUTHORITY.issue("ops").sslContext(AUTHORITY), "/v1/transactions?status=committed")
                        .body())
                .contains("\"participant\":\"mtlsbranch\"");
    }

    @Test
    void nodePresentsItsCertificateInACallback() throws Exception {
        String transaction = new TransactionIds(InstantSource.system()).next().value();
        CompletableFuture<String> callback = new CompletableFuture<>();
        HttpsServer participant = serverForCertifiedClients();
        participant.createContext("/", exchange -> {
            try (exchange) {
                callback.complete(((HttpsExchange) exchange)
                                .getSSLSession()
                                .getPeerPrincipal()
                                .getName() + " " + exchange.getRequestURI().getPath());
                byte[] results = "{\"results\":[{\"transaction\":\"%s\",\"branch\":\"1\",\"result\":\"done\"}]}"
                        .formatted(transaction)
                        .getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, results.length);
                exchange.getResponseBody().write(results);
            }
        });
        participant.start();
        Http http = new Http(LIMIT, AUTHORITY.issue("mtlsplain").sslContext(AUTHORITY));
        try (HttpClient connections = http.client()) {
            HttpResponse<String> decision = http.sendJson(
                    "POST", node.url().resolve("/v1/transactions/" + transaction + "/commit"), """
                    {"branches":[{"branch":"1","participant":"mtlsplain","vote":"prepared",
                                  "callback":"https://127.0.0.1:%d/orders"}]}""".formatted(
                                    participant.getAddress().getPort()));

            assertThat(decision.statusCode()).as(decision.body()).isEqualTo(200);
            assertThat(callback).succeedsWithin(LIMIT).isEqualTo("CN=n1 /orders/commit");
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(http.get(node.url().resolve("/v1/transactions/" + transaction))
                                    .body())
                            .contains("\"status\":\"committed\""));
        } finally {
            participant.stop(0);
        }
    }

    private static HttpsServer serverForCertifiedClients() throws IOException {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(AUTHORITY.issue("mtlsplain").sslContext(AUTHORITY)) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters required = getSSLContext().getDefaultSSLParameters();
                        required.setNeedClientAuth(true);
                        parameters.setSSLParameters(required);
                    }
                });
        return server;
    }

    @Test
    void nodePresentsRenewedCertificateWithoutRestart() throws Exception {
        Certificate before = nodeCertificate();

        AUTHORITY.issue("n1").write(certificates, "n1");

        await().atMost(LIMIT).until(() -> !nodeCertificate().equals(before));
        sell("renewed");
        assertSold("renewed");
    }

    @Test
    void rejectsMissingExpiredAndUntrustedCertificates() {
        for (SSLContext stranger : List.of(
                TlsIdentity.anonymousSslContext(AUTHORITY),
                AUTHORITY.issueExpired("ops").sslContext(AUTHORITY),
                IMPOSTOR.issue("ops").sslContext(AUTHORITY))) {
            assertThatThrownBy(() -> send(stranger, "/v1/cluster")).isInstanceOf(IOException.class);
        }
    }
}
