package dev.concordat.verification.boot42;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.internal.adapter.okhttp.OkHttpBeanPostProcessor;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.propagation.FeignPropagation;
import dev.concordat.participant.propagation.OkHttpPropagation;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import feign.Client;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.EventListener;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs an OkHttp 5 bean against a scripted server. */
class OkHttpTest {

    private static final SnapshotHeader SNAPSHOT = new SnapshotHeader("cut", List.of(), Duration.ofMinutes(1), false);

    private final BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("shop"), false);
    private final BranchScope scope = new BranchScope(
            TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]),
            registry,
            Duration.ofMinutes(1),
            System::nanoTime,
            new TransactionRules(true, PrepareMode.ON_REQUEST),
            OwningCluster.STANDARD);
    private final OkHttpPropagation propagation =
            new OkHttpPropagation(new OutgoingCalls(new PropagationHosts(List.of("127.0.0.1"), List.of())));
    private final OkHttpClient client = bean(new OkHttpClient());
    private final HttpServer server;
    private final BranchScope.Binding binding;

    OkHttpTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", OkHttpTest::respond);
        server.start();
        binding = scope.bind();
    }

    /** The path is the kind of server, followed by the status. */
    private static void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String[] path = exchange.getRequestURI().getPath().split("/", -1);
            if (path[1].equals("votes")) {
                TransactionHeader header =
                        TransactionHeader.parse(exchange.getRequestHeaders().getFirst(TransactionHeader.NAME));
                BranchesHeader.Entry vote =
                        new BranchesHeader.Entry(header.branch(), new ParticipantName("stock"), Vote.PREPARED);
                exchange.getResponseHeaders().set(BranchesHeader.NAME, new BranchesHeader(List.of(vote)).format());
            }
            if (path[1].equals("stripped")) {
                exchange.getResponseHeaders().set("Vary", "origin, concordat-transaction");
            }
            if (path[1].equals("snapshot")) {
                exchange.getResponseHeaders().set(SnapshotHeader.ECHO, SNAPSHOT.echo());
            }
            exchange.getResponseHeaders().set("Location", "/votes/200");
            if (path[path.length - 1].equals("truncated")) {
                exchange.sendResponseHeaders(200, 1);
                exchange.getResponseBody().flush();
            } else if (!path[1].equals("broken")) {
                exchange.sendResponseHeaders(Integer.parseInt(path[2]), -1);
            }
        }
    }

    @AfterEach
    void stop() {
        binding.close();
        server.stop(0);
    }

    @Test
    void eachHopOfARedirectIsOneBranch() throws IOException {
        call(bean(client), "/votes/303").execute().close();
        assertCommits(2);
    }

    @Test
    void theDecisionWaitsForEnqueuedCallsAndListenersStillRun() {
        AtomicInteger started = new AtomicInteger();
        OkHttpClient observed = bean(new OkHttpClient.Builder()
                .eventListener(new EventListener() {
                    @Override
                    public void callStart(Call call) {
                        started.incrementAndGet();
                    }
                })
                .build());
        for (OkHttpClient each : List.of(client, observed)) {
            call(each, "/votes/200").enqueue(new Callback() {
                @Override
                public void onResponse(Call call, Response response) {
                    response.close();
                }

                @Override
                public void onFailure(Call call, IOException failure) {}
            });
        }
        assertCommits(2);
        assertThat(started).hasValue(1);
    }

    @Test
    void aServerWithoutTheStarterAborts() throws IOException {
        call(client, "/plain/200").execute().close();

        assertThat(registry.rollbackCause()).map(AbortCause::reason).hasValue("no-participant");
    }

    @Test
    void anUnavailableResponseWithoutBranchesIsALostCall() throws IOException {
        call(client, "/plain/503").execute().close();

        assertThat(registry.rollbackCause()).map(AbortCause::reason).hasValue("lost-call");
    }

    @Test
    void aBrokenConnectionIsALostCall() {
        assertThatThrownBy(call(client, "/broken")::execute).isInstanceOf(IOException.class);
        assertThat(registry.rollbackCause()).map(AbortCause::reason).hasValue("lost-call");
    }

    @ParameterizedTest
    @ValueSource(ints = {502, 503, 504})
    void aProxysErrorForAParticipantIsALostCall(int status) throws IOException {
        call(client, "/votes/200").execute().close();
        call(client, "/plain/" + status).execute().close();
        assertThat(registry.rollbackCause()).map(AbortCause::reason).hasValue("lost-call");
    }

    @ParameterizedTest
    @CsvSource({"200, no-participant", "303, lost-call", "500, lost-call"})
    void aProxyThatRemovesTheBranchListAborts(int status, String reason) throws IOException {
        call(client, "/stripped/" + status).execute().close();
        assertThat(registry.rollbackCause()).map(AbortCause::reason).hasValue(reason);
    }

    @Test
    void aClientErrorFromTheFiltersOfAParticipantDoesNotAbort() throws IOException {
        for (String path : List.of("/votes/200", "/plain/401")) {
            call(client, path).execute().close();
        }
        assertCommits(1);
    }

    @Test
    void onlyTheLastAttemptOfARetryOrAuthenticationCounts() throws IOException {
        OkHttpClient retrying = client.newBuilder()
                .addInterceptor(chain -> {
                    chain.proceed(chain.request()).close();
                    return chain.proceed(call(client, "/votes/401").request());
                })
                .authenticator((route, response) -> call(client, "/votes/200").request())
                .build();
        call(retrying, "/votes/500").execute().close();
        assertCommits(1);
    }

    @Test
    void aRetryAfterATruncatedBodyDoesNotCommitBothAttempts() throws IOException {
        OkHttpClient retrying = client.newBuilder()
                .addInterceptor(chain -> {
                    try (Response first = chain.proceed(chain.request())) {
                        assertThatThrownBy(first.body()::string).isInstanceOf(IOException.class);
                    }
                    return chain.proceed(call(client, "/votes/200").request());
                })
                .build();
        call(retrying, "/votes/truncated").execute().close();
        assertThat(registry.rollbackCause()).map(AbortCause::reason).hasValue("lost-call");
    }

    @Test
    void aFailureInTheFirstInterceptorOfADerivedBeanAborts() {
        OkHttpClient.Builder derived = client.newBuilder();
        derived.interceptors().add(0, chain -> {
            chain.proceed(chain.request()).close();
            throw new IOException("bad signature");
        });
        assertThatThrownBy(call(bean(derived.build()), "/votes/200")::execute).hasMessage("bad signature");
        assertThat(registry.rollbackCause()).map(AbortCause::reason).hasValue("lost-call");
    }

    @Test
    void aCallBelowFeignIsOneBranch() throws IOException {
        callThroughFeign("*", "/votes/200");
        assertCommits(1);
    }

    @Test
    void aConsistentReadBelowFeignNeedsOnlyTheServiceNameListed() throws IOException {
        BranchScope read = BranchScope.ofSnapshot(SNAPSHOT, System::nanoTime);
        BranchScope.Binding reading = read.bind();
        try {
            callThroughFeign("stock", "/snapshot/200");
            assertThat(read.branches().rollbackCause()).isEmpty();
            assertThatThrownBy(() -> callThroughFeign("stock", "/plain/200")).hasMessageContaining("did not confirm");
        } finally {
            reading.close();
        }
    }

    /** Replaces the service name with the server's address between Feign and OkHttp, as a load balancer does. */
    private void callThroughFeign(String listed, String path) throws IOException {
        OutgoingCalls calls = new OutgoingCalls(new PropagationHosts(List.of(listed), List.of()));
        OkHttpClient below =
                new OkHttpPropagation(calls).addTo(new OkHttpClient.Builder()).build();
        Client balanced = (request, options) -> {
            Request.Builder sent = call(below, path).request().newBuilder();
            request.headers().forEach((name, values) -> sent.header(name, String.join(",", values)));
            try (Response response = below.newCall(sent.build()).execute()) {
                return feign.Response.builder()
                        .request(request)
                        .status(response.code())
                        .headers(Map.copyOf(response.headers().toMultimap()))
                        .build();
            }
        };
        new FeignPropagation(calls)
                .enrich(balanced)
                .execute(
                        feign.Request.create(
                                feign.Request.HttpMethod.GET, "http://stock" + path, Map.of(), null, null, null),
                        new feign.Request.Options())
                .close();
    }

    private void assertCommits(int branches) {
        scope.tasks().awaitAll();
        registry.seal();
        assertThat(registry.rollbackCause()).isEmpty();
        assertThat(registry.workCount()).isEqualTo(branches);
    }

    private OkHttpClient bean(OkHttpClient original) {
        return (OkHttpClient)
                new OkHttpBeanPostProcessor(() -> propagation).postProcessAfterInitialization(original, "client");
    }

    private Call call(OkHttpClient caller, String path) {
        return caller.newCall(new Request.Builder()
                .url("http://127.0.0.1:" + server.getAddress().getPort() + path)
                .build());
    }
}
