package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CachedLookupTest {

    private final AtomicInteger queries = new AtomicInteger();

    @Test
    void concurrentCallersShareOneQuery() throws Exception {
        CompletableFuture<String> database = new CompletableFuture<>();
        CachedLookup<String> lookup = new CachedLookup<>(() -> queries.incrementAndGet() + database.join());
        List<FutureTask<String>> calls =
                Stream.generate(() -> new FutureTask<>(lookup::get)).limit(8).toList();
        List<Thread> callers = calls.stream().map(Thread::new).toList();
        callers.forEach(Thread::start);
        await().until(() -> callers.stream().allMatch(caller -> caller.getState() == Thread.State.WAITING));

        database.complete(" query");

        for (FutureTask<String> call : calls) {
            assertThat(call.get()).isEqualTo("1 query");
        }
    }

    @Test
    void queriesAgainOnlyAfterAFailureOrClearing() {
        CachedLookup<Integer> lookup = new CachedLookup<>(() -> 10 / queries.getAndIncrement());

        assertThatThrownBy(lookup::get).isInstanceOf(ArithmeticException.class);
        assertThat(List.of(lookup.get(), lookup.get())).containsOnly(10);
        lookup.clear();
        assertThat(lookup.get()).isEqualTo(5);
    }
}
