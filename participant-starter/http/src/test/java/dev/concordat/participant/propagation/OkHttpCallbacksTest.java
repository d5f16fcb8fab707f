package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Dispatcher;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Checks the context in which OkHttp runs the callbacks of enqueued calls, which Retrofit's futures also complete in. */
@ExtendWith(OutputCaptureExtension.class)
class OkHttpCallbacksTest {

    private static final String LIMIT_WARNING = "setMaxRequestsPerHost(1000)";

    @AutoClose
    private final ScriptedParticipant server = new ScriptedParticipant();

    @AutoClose
    private final BoundTransaction transaction = new BoundTransaction();

    private final OkHttpClient client = new OkHttpPropagation(transaction.calls)
            .addTo(new OkHttpClient.Builder().dispatcher(new Dispatcher(Executors.newSingleThreadExecutor())))
            .build();

    @AfterEach
    void stopDispatcher() {
        client.dispatcher().executorService().shutdownNow();
    }

    @Test
    void aCallThatACallbackEnqueuesIsPartOfTheTransaction() {
        var unused = enqueue(() -> enqueue(() -> "done").isDone());

        transaction.scope.tasks().awaitAll();

        assertThat(transaction.committed()).containsExactly("1", "2");
    }

    @Test
    void aCallbackThatThrowsAborts() {
        var unused = enqueue(() -> {
            throw new IllegalStateException("cannot decode");
        });

        transaction.scope.tasks().awaitAll();

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    void aFailureCallbackRunsInTheTransaction() {
        server.close();

        assertThat(enqueue(BranchScope::current).join()).contains(transaction.scope);
    }

    @Test
    void aDispatcherThreadKeepsNothingForTheNextCallback() {
        enqueue(() -> "starts the thread").join();
        transaction.close();

        assertThat(enqueue(() -> BranchScope.current().or(ThreadBinding::strayThreadOrigin))
                        .join())
                .isEmpty();
    }

    @Test
    void theDefaultLimitCausesOneWarningForEnqueuedCalls(CapturedOutput output) throws IOException {
        client.newCall(new Request.Builder().url(server.url("/ok")).build())
                .execute()
                .close();
        assertThat(output).doesNotContain(LIMIT_WARNING);

        enqueue(() -> "first").join();
        enqueue(() -> "second").join();

        assertThat(output.getAll()).containsOnlyOnce(LIMIT_WARNING);
    }

    @Test
    void theDefaultLimitCausesNoWarningOutsideTransactions(CapturedOutput output) {
        transaction.close();

        enqueue(() -> "outside").join();

        assertThat(output).doesNotContain(LIMIT_WARNING);
    }

    @Test
    void raisedLimitsCauseAWarningOnlyWhenCallsAreQueued(CapturedOutput output) {
        client.dispatcher().setMaxRequestsPerHost(1000);
        client.dispatcher().setMaxRequests(1);
        enqueue(() -> "alone").join();
        assertThat(output).doesNotContain(LIMIT_WARNING);

        var unused = enqueue(() -> List.of(enqueue(() -> "first"), enqueue(() -> "second")));
        transaction.scope.tasks().awaitAll();

        assertThat(output.getAll()).containsOnlyOnce(LIMIT_WARNING);
    }

    @Test
    void closingADispatcherOnTheCommonPoolReturns() {
        Dispatcher dispatcher = new Dispatcher(ForkJoinPool.commonPool());
        enqueue(client.newBuilder().dispatcher(dispatcher).build(), () -> "wraps the pool")
                .join();
        assertThat(dispatcher.executorService()).isNotSameAs(ForkJoinPool.commonPool());

        assertTimeoutPreemptively(Duration.ofSeconds(10), dispatcher.executorService()::close);
    }

    private <T> CompletableFuture<T> enqueue(Supplier<T> callback) {
        return enqueue(client, callback);
    }

    private <T> CompletableFuture<T> enqueue(OkHttpClient caller, Supplier<T> callback) {
        CompletableFuture<T> result = new CompletableFuture<>();
        caller.newCall(new Request.Builder().url(server.url("/ok")).build()).enqueue(new Callback() {
            @Override
            public void onResponse(Call call, Response response) {
                response.close();
                result.complete(callback.get());
            }

            @Override
            public void onFailure(Call call, IOException failure) {
                result.complete(callback.get());
            }
        });
        return result;
    }
}
