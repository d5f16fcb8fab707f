package dev.concordat.verification.boot42;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.internal.branch.AbortCause;
import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.propagation.OkHttpBeanPostProcessor;
import dev.concordat.participant.propagation.OkHttpPropagation;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Runs an OkHttp 5 bean against a scripted server. */
class OkHttpTest {

    private final BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("shop"), false);
    private final BranchScope scope = new BranchScope(
            TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]),
            registry,
            Duration.ofMinutes(1),
            System::nanoTime);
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
            exchange.getResponseHeaders().set("Location", "/votes/200");
            if (!path[1].equals("broken")) {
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
    void aServerWithoutTheStarterNeverAbortsOnceItHasResponded() throws IOException {
        for (int status : List.of(503, 404, 200, 500, 502)) {
            call(client, "/plain/" + status).execute().close();
        }
        assertThatThrownBy(call(client, "/broken")::execute).isInstanceOf(IOException.class);
        assertCommits(0);
    }

    @Test
    void aBrokenConnectionIsALostCall() {
        assertThatThrownBy(call(client, "/broken")::execute).isInstanceOf(IOException.class);
        assertThat(registry.rollbackOnly()).map(AbortCause::reason).hasValue("lost-call");
    }

    @ParameterizedTest
    @ValueSource(ints = {502, 503, 504})
    void aProxysErrorForAParticipantIsALostCall(int status) throws IOException {
        call(client, "/votes/200").execute().close();
        call(client, "/plain/" + status).execute().close();
        assertThat(registry.rollbackOnly()).map(AbortCause::reason).hasValue("lost-call");
    }

    private void assertCommits(int branches) {
        scope.awaitTasks();
        registry.seal();
        assertThat(registry.rollbackOnly()).isEmpty();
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
