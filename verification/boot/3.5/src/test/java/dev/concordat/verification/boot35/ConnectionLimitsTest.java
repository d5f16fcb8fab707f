package dev.concordat.verification.boot35;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.internal.spring.boot.NonRedirectingFactoryBuilder;
import dev.concordat.participant.internal.support.Closing;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.ClientHttpRequestFactorySettings;
import org.springframework.boot.http.client.ClientHttpRequestFactorySettings.Redirects;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** The starter raises the default limits of Apache's client through the builders of Spring Boot 3.5. */
class ConnectionLimitsTest {

    private static final int TRANSACTIONS = 32;

    @ParameterizedTest
    @EnumSource(names = {"FOLLOW", "DONT_FOLLOW"})
    void transactionsGetAConnectionEachAndShareTheCookies(Redirects redirects) throws Exception {
        CountDownLatch arrived = new CountDownLatch(TRANSACTIONS);
        List<String> cookies = new CopyOnWriteArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), TRANSACTIONS);
        server.createContext("/login", exchange -> {
            exchange.getResponseHeaders().set("Set-Cookie", "session=1; Path=/");
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        // Does not respond, so each call keeps its connection until the server stops.
        server.createContext("/wait", exchange -> {
            cookies.add(String.valueOf(exchange.getRequestHeaders().getFirst("Cookie")));
            arrived.countDown();
        });
        server.start();
        ClientHttpRequestFactory factory = new NonRedirectingFactoryBuilder(
                        ClientHttpRequestFactoryBuilder.httpComponents())
                .build(ClientHttpRequestFactorySettings.defaults().withRedirects(redirects));
        RestClient client = RestClient.builder()
                .baseUrl("http://127.0.0.1:" + server.getAddress().getPort())
                .requestFactory(factory)
                .requestInterceptor(new BranchPropagationInterceptor(
                        new OutgoingCalls(new PropagationHosts(List.of("127.0.0.1"), List.of()))))
                .build();
        try {
            client.post().uri("/login").retrieve().toBodilessEntity();
            for (int i = 0; i < TRANSACTIONS; i++) {
                var unused = threads.submit(() -> {
                    BranchScope.Binding binding = newScope().bind();
                    try {
                        return client.post().uri("/wait").retrieve().toBodilessEntity();
                    } finally {
                        binding.close();
                    }
                });
            }

            assertThat(arrived.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(cookies).containsOnly("session=1");
        } finally {
            server.stop(0);
            threads.shutdownNow();
            Closing.close(factory);
        }
    }

    private static BranchScope newScope() {
        return new BranchScope(
                TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
                BranchRegistry.ofInitiator(new ParticipantName("shop"), false),
                Duration.ofMinutes(5),
                System::nanoTime,
                new TransactionRules(true, PrepareMode.ON_REQUEST),
                OwningCluster.STANDARD);
    }
}
