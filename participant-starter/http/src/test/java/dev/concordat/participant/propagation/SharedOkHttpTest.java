package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.Test;

/** Tests that threads can share the OkHttp objects that the starter changes at a client's first call. */
class SharedOkHttpTest {

    private static final int THREADS = 8;

    @Test
    void eachAbortListsTheCallsOfItsOwnThread() throws Exception {
        OutgoingCalls calls = new OutgoingCalls(new PropagationHosts(List.of("localhost"), List.of()));
        OkHttpClient.Builder builder = new OkHttpPropagation(calls).addTo(new OkHttpClient.Builder());
        builder.interceptors().add(0, chain -> chain.proceed(chain.request()));
        OkHttpClient client = builder.build();
        CyclicBarrier start = new CyclicBarrier(THREADS);
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ScriptedParticipant hotel = new ScriptedParticipant()) {
            Callable<Integer> user = () -> {
                start.await(1, TimeUnit.MINUTES);
                try (BoundTransaction transaction = new BoundTransaction()) {
                    TestClient.get(client, hotel.url("/rooms"));
                    TestClient.get(builder.build(), hotel.url("/rooms"));
                    transaction.registry.setRollbackOnly(AbortCode.REQUESTED, "abort");
                    return ((CompletionIntent.Abort) transaction.registry.sealForCompletion())
                            .branches()
                            .size();
                }
            };

            for (Future<Integer> branches : threads.invokeAll(Collections.nCopies(THREADS, user))) {
                assertThat(branches).succeedsWithin(Duration.ZERO).isEqualTo(2);
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
