package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.internal.adapter.httpcomponents.HttpComponentsBeanPostProcessor;
import dev.concordat.participant.internal.adapter.jdkhttp.JdkClientBeanPostProcessor;
import dev.concordat.participant.internal.adapter.okhttp.OkHttpBeanPostProcessor;
import dev.concordat.participant.internal.adapter.springweb.RestClients;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.EventListener;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.WebSocket;
import okhttp3.WebSocketListener;
import org.apache.hc.client5.http.async.methods.SimpleRequestBuilder;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.client5.http.impl.async.HttpAsyncClients;
import org.apache.hc.client5.http.impl.classic.BasicHttpClientResponseHandler;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.web.client.RestClient;

/** Checks that a client participates or is rejected. */
class ClientCoverageTest {

    @AutoClose
    private final ScriptedParticipant server = new ScriptedParticipant();

    @AutoClose
    private final BoundTransaction transaction = new BoundTransaction();

    private final OkHttpPropagation okHttp = new OkHttpPropagation(transaction.calls);
    private final HttpComponentsBeanPostProcessor apacheBeans =
            new HttpComponentsBeanPostProcessor(() -> new HttpComponentsPropagation(transaction.calls));

    @Test
    void aListedServerWithoutTheStarterAborts() throws Exception {
        TestClient.OKHTTP.get(transaction.calls, server.url("/plain"));

        assertThat(transaction.abortCause()).isEqualTo("no-participant");
    }

    @Test
    void anUnlistedHostMayOnlyBeRead() throws Exception {
        String unlisted = server.url("/ok").replace("localhost", "127.0.0.1");
        RestClient client =
                RestClients.instrument(RestClient.create(), new BranchPropagationInterceptor(transaction.calls));
        client.get().uri(unlisted).retrieve().toBodilessEntity();

        assertThatThrownBy(() -> client.post().uri(unlisted).retrieve().toBodilessEntity())
                .hasMessageContaining("excluded-hosts");

        assertThat(server.requests).hasSize(1);
        assertThat(transaction.abortCause()).isEqualTo("unlisted-host");
    }

    @Test
    void anOkHttpCallOfATaskWithoutAContextIsNotSent() {

        okhttp3.Call call = okHttp.addTo(new OkHttpClient.Builder())
                .build()
                .newCall(new okhttp3.Request.Builder()
                        .url(server.url("/ok"))
                        .delete()
                        .build());
        FutureTask<okhttp3.Response> task = new FutureTask<>(call::execute);

        ForkJoinPool.commonPool().execute(task);

        assertThatThrownBy(task::get).hasMessageContaining("Rejected a call to");
        assertThat(server.requests).isEmpty();
    }

    @Test
    void aJdkClientBeanParticipates() throws Exception {
        HttpClient client = (HttpClient) new JdkClientBeanPostProcessor(() -> transaction.calls)
                .postProcessAfterInitialization(HttpClient.newHttpClient(), "client");

        client.send(
                HttpRequest.newBuilder(URI.create(server.url("/ok"))).build(), HttpResponse.BodyHandlers.discarding());

        assertThat(transaction.committed()).containsExactly("1");
    }

    @Test
    void aClassicApacheBeanParticipatesOnce() throws Exception {
        try (CloseableHttpClient client = HttpClients.createDefault()) {
            apacheBeans.postProcessAfterInitialization(client, "client");
            apacheBeans.postProcessAfterInitialization(client, "alias");

            client.execute(new HttpGet(server.url("/ok")), new BasicHttpClientResponseHandler());
        }

        assertThat(transaction.committed()).containsExactly("1");
    }

    @ParameterizedTest
    @CsvSource({"/ok, none", "/redirect, lost-call", "/truncated, lost-call"})
    void anAsynchronousApacheBeanParticipates(String path, String abortCause) throws Exception {
        try (CloseableHttpAsyncClient client =
                HttpAsyncClients.custom().disableAutomaticRetries().build()) {
            apacheBeans.postProcessAfterInitialization(client, "client");
            client.start();

            Throwable unused = catchThrowable(
                    client.execute(SimpleRequestBuilder.get(server.url(path)).build(), null)::get);
        }

        assertThat(transaction.registry.workCount()).isOne();
        assertThat(transaction.abortCause()).isEqualTo(abortCause);
    }

    @Test
    void beansThatCannotParticipateAreRejected() throws IOException {
        try (CloseableHttpClient minimal = HttpClients.createMinimal()) {
            assertThatThrownBy(() -> apacheBeans.postProcessAfterInitialization(minimal, "minimal"))
                    .hasMessageContaining("The bean 'minimal' is rejected");
        }
        assertThatThrownBy(() -> new OkHttpBeanPostProcessor(() -> okHttp)
                        .postProcessAfterInitialization(new OkHttpClient() {}, "subclass"))
                .hasMessageContaining("The bean 'subclass' is rejected");
    }

    @Test
    void anEnqueuedCallWhoseListenerWasReplacedIsRejected() {

        transaction.close();
        CompletableFuture<String> result = new CompletableFuture<>();

        okHttp.addTo(new OkHttpClient.Builder())
                .eventListener(EventListener.NONE)
                .build()
                .newCall(new Request.Builder().url(server.url("/ok")).build())
                .enqueue(new Callback() {
                    @Override
                    public void onResponse(Call call, Response response) {
                        response.close();
                        result.complete("sent");
                    }

                    @Override
                    public void onFailure(Call call, IOException failure) {
                        result.complete(failure.toString());
                    }
                });

        assertThat(result.join()).contains("event listener");
    }

    @Test
    void aWebSocketToAListedHostIsRejected() {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();

        okHttp.addTo(new OkHttpClient.Builder())
                .build()
                .newWebSocket(new Request.Builder().url(server.url("/ok")).build(), new WebSocketListener() {
                    @Override
                    public void onFailure(WebSocket socket, Throwable cause, @Nullable Response response) {
                        failure.complete(cause);
                    }
                });

        assertThat(failure.join()).hasMessageContaining("Rejected the WebSocket");
        assertThat(server.requests).isEmpty();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void rejectionIsAlsoLoggedForAFutureThatIsNeverRead(CapturedOutput output) {
        ContextlessWork work = ContextlessWork.rejecting();

        assertThatThrownBy(() -> work.report("a write", null)).hasMessageContaining("Rejected a write");
        assertThat(output).contains("Rejected the work of a task");
    }
}
