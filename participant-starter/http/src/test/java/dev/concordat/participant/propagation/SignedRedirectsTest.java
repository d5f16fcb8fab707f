package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.internal.adapter.springweb.NonRedirectingRequestFactory;
import dev.concordat.participant.internal.adapter.webflux.NonRedirectingConnector;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.protocol.ReadOnlyHeader;
import feign.Feign;
import feign.RequestLine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** A listed host redirects a read-only call to an unlisted name of the same listener. */
class SignedRedirectsTest {

    private final OutgoingCalls calls = new OutgoingCalls(new PropagationHosts(List.of("127.0.0.1"), List.of()));
    private final HttpClient following =
            HttpClient.newBuilder().followRedirects(HttpClient.Redirect.ALWAYS).build();

    interface Files {
        @RequestLine("GET")
        void get();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RestClient", "WebClient", "Feign"})
    void signatureDoesNotFollowTheRedirect(String client) throws IOException {
        List<Boolean> signed = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        int port = server.getAddress().getPort();
        server.createContext("/", exchange -> {
            signed.add(Signatures.isSigned(exchange.getRequestHeaders().getFirst(ReadOnlyHeader.NAME)));
            exchange.getResponseHeaders().set("Location", "http://localhost:" + port + "/file");
            exchange.sendResponseHeaders(signed.size() == 1 ? 302 : 200, -1);
            exchange.close();
        });
        server.start();
        BranchScope scope = BranchScope.readOnly(Duration.ofMinutes(1), System::nanoTime);
        scope.setPolicy(ScopePolicy.signing(new Signatures(List.of("secret"), false, InstantSource.system())), false);

        try (BranchScope.Binding binding = scope.bind()) {
            get(client, "http://127.0.0.1:" + port + "/link");
        } finally {
            server.stop(0);
        }

        assertThat(signed).containsExactly(true, false);
    }

    private void get(String client, String url) {
        switch (client) {
            case "RestClient" ->
                RestClient.builder()
                        .requestFactory(new NonRedirectingRequestFactory(
                                new JdkClientHttpRequestFactory(following), JdkClientHttpRequestFactory::new, true))
                        .requestInterceptor(new BranchPropagationInterceptor(calls))
                        .build()
                        .get()
                        .uri(url)
                        .retrieve()
                        .toBodilessEntity();
            case "WebClient" ->
                WebClient.builder()
                        .clientConnector(new NonRedirectingConnector(
                                new JdkClientHttpConnector(following), JdkClientHttpConnector::new, true))
                        .filter(new BranchPropagationFilter(calls))
                        .build()
                        .get()
                        .uri(url)
                        .retrieve()
                        .toBodilessEntity()
                        .block();
            default ->
                Feign.builder()
                        .addCapability(new FeignPropagation(calls))
                        .target(Files.class, url)
                        .get();
        }
    }
}
