package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.internal.adapter.springweb.RestClients;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.branch.Conflict;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.SnapshotHeader;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import okhttp3.Cache;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Checks with every HTTP client that a call which fails for the application leaves no work to commit. */
class FailedCallsTest {

    @AutoClose
    private final ScriptedParticipant server = new ScriptedParticipant();

    @AutoClose
    private final BoundTransaction transaction = new BoundTransaction();

    @ParameterizedTest
    @EnumSource(names = {"REST_CLIENT", "REST_TEMPLATE", "WEB_CLIENT", "FEIGN", "ASYNC_FEIGN"})
    void theExceptionOfAConflictShowsItAfterAnotherCall(TestClient client) throws Exception {
        Throwable thrown = catchThrowable(() -> client.get(transaction.calls, server.url("/conflict/error")));
        client.get(transaction.calls, server.url("/ok"));

        assertThat(transaction.scope.conflicts().explain(thrown)).contains(Conflict.VERSION);
    }

    @ParameterizedTest
    @EnumSource
    void aReportedConflictExplainsTheFailureUntilAnotherCall(TestClient client) throws Exception {
        // The JDK's client returns the error as a response.
        Throwable thrown = catchThrowable(() -> client.get(transaction.calls, server.url("/conflict/error")));
        assertThat(transaction.scope.conflicts().explain(thrown)).contains(Conflict.VERSION);

        client.get(transaction.calls, server.url("/ok"));
        assertThat(transaction.scope.conflicts().explain(null)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aSuccessfulCallCommits(TestClient client) throws Exception {
        assertThat(client.get(transaction.calls, server.url("/ok"))).isEqualTo(1);

        assertThat(transaction.committed()).containsExactly("1");
    }

    @ParameterizedTest
    @EnumSource
    void aTruncatedBodyAborts(TestClient client) {
        assertAborts(() -> client.get(transaction.calls, server.url("/truncated")));
    }

    @ParameterizedTest
    @EnumSource(names = {"REST_CLIENT", "REST_TEMPLATE", "WEB_CLIENT", "FEIGN", "ASYNC_FEIGN"})
    void aBodyThatCannotBeDecodedAborts(TestClient client) {
        assertAborts(() -> client.get(transaction.calls, server.url("/garbled")));
    }

    @ParameterizedTest
    @EnumSource(names = {"FEIGN", "OKHTTP", "APACHE"})
    void aRedirectToAnErrorAborts(TestClient client) {
        assertAborts(() -> client.get(transaction.calls, server.url("/redirect")));
    }

    @Test
    void anOuterInterceptorsFailureAborts() {
        RestClient client = RestClients.instrument(
                RestClient.builder()
                        .requestInterceptor((request, body, execution) -> {
                            execution.execute(request, body).close();
                            throw new IOException("bad signature");
                        })
                        .build(),
                new BranchPropagationInterceptor(transaction.calls));

        assertAborts(() -> client.get().uri(server.url("/ok")).retrieve().toBodilessEntity());
    }

    @Test
    void anOuterFiltersFailureAborts() {
        WebClient client = new BranchPropagationFilter(transaction.calls)
                .instrument(WebClient.builder()
                        .clientConnector(new JdkClientHttpConnector())
                        .filter((request, next) ->
                                next.exchange(request).then(Mono.error(new IOException("bad signature"))))
                        .build());

        assertAborts(() -> client.get()
                .uri(server.url("/ok"))
                .retrieve()
                .toBodilessEntity()
                .block());
    }

    @Test
    void anOkHttpInterceptorsFailureAborts() {
        OkHttpClient client = new OkHttpPropagation(transaction.calls)
                .addTo(new OkHttpClient.Builder().addInterceptor(chain -> {
                    chain.proceed(chain.request()).close();
                    throw new IOException("bad signature");
                }))
                .build();

        assertAborts(() -> TestClient.get(client, server.url("/ok")));
    }

    @Test
    void aTransactionThatToleratesLostCallsCommitsWithoutTheFailedOne() throws Exception {
        BranchScope scope = scope(true, PrepareMode.ON_RETURN);

        runIn(scope, () -> {
            assertThatThrownBy(() -> TestClient.REST_CLIENT.get(transaction.calls, server.url("/garbled")));
            return TestClient.REST_CLIENT.get(transaction.calls, server.url("/ok"));
        });

        assertThat(committed(scope)).containsExactly("2");
    }

    @ParameterizedTest
    @CsvSource({"OKHTTP, ON_RETURN, 2", "APACHE, ON_RETURN, 2", "OKHTTP, ON_REQUEST, 1", "APACHE, ON_REQUEST, 1"})
    void anAttemptThatTheClientReplacesDoesNotAbort(TestClient kind, PrepareMode mode, String branch) throws Exception {
        BranchScope scope = scope(false, mode);
        OkHttpClient okHttp = new OkHttpPropagation(transaction.calls)
                .addTo(new OkHttpClient.Builder())
                .build();
        // OkHttp repeats a request only on a connection that it has used before.
        TestClient.get(okHttp, server.url("/ok"));
        server.dropNext.set(true);

        runIn(
                scope,
                () -> kind == TestClient.OKHTTP
                        ? Integer.valueOf(TestClient.get(okHttp, server.url("/ok")))
                        : kind.get(transaction.calls, server.url("/ok")));

        assertThat(server.requests).hasSize(3);
        assertThat(committed(scope)).containsExactly(branch);
    }

    @Test
    void aServerErrorWithoutABranchListFromAnUnknownServerAbortsAConversation() throws Exception {
        BranchScope scope = scope(false, PrepareMode.ON_REQUEST);
        OkHttpClient okHttp = new OkHttpPropagation(transaction.calls)
                .addTo(new OkHttpClient.Builder())
                .build();

        runIn(scope, () -> {
            Request proxied =
                    new Request.Builder().url(server.url("/plain/error")).build();
            okHttp.newCall(proxied).execute().close();
            return TestClient.REST_CLIENT.get(transaction.calls, server.url("/ok"));
        });

        assertThat(scope.branches().sealForCompletion())
                .isInstanceOfSatisfying(
                        CompletionIntent.Abort.class,
                        abort -> assertThat(abort.cause().reason()).isEqualTo("lost-call"));
    }

    @ParameterizedTest
    @EnumSource
    void aConsistentReadBypassesSharedCaches(TestClient client) throws Exception {
        runIn(snapshot(), () -> client.get(transaction.calls, server.url("/ok")));

        assertThat(server.requests.get(0).getFirst("Cache-Control")).isEqualTo("no-cache, no-store");
    }

    @Test
    void aConsistentReadNeitherUsesNorFillsOkHttpsCache(@TempDir File directory) throws Exception {
        try (Cache cache = new Cache(directory, 100_000)) {
            OkHttpClient client = new OkHttpPropagation(transaction.calls)
                    .addTo(new OkHttpClient.Builder().cache(cache))
                    .build();
            Callable<Integer> get = () -> TestClient.get(client, server.url("/ok"));
            transaction.close();

            assertThat(List.of(get.call(), runIn(snapshot(), get), get.call())).containsExactly(1, 2, 1);
        }
    }

    private void assertAborts(ThrowingCallable call) {
        assertThatThrownBy(call);
        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    private BranchScope scope(boolean toleratesLostCalls, PrepareMode mode) {
        return new BranchScope(
                transaction.scope.transaction(),
                BranchRegistry.ofInitiator(new ParticipantName("travel"), toleratesLostCalls),
                Duration.ofMinutes(5),
                System::nanoTime,
                TestRules.of(mode),
                OwningCluster.STANDARD);
    }

    private static BranchScope snapshot() {
        return BranchScope.ofSnapshot(
                new SnapshotHeader("cut", List.of(), Duration.ofMinutes(5), false), System::nanoTime);
    }

    private static <T extends @Nullable Object> T runIn(BranchScope scope, Callable<T> work) throws Exception {
        BranchScope.Binding binding = scope.bind();
        try {
            return work.call();
        } finally {
            binding.close();
        }
    }

    private static List<String> committed(BranchScope scope) {
        return scope.branches().sealForCompletion() instanceof CompletionIntent.Commit commit
                ? commit.branches().stream().map(BranchRequest::branch).toList()
                : List.of();
    }
}
