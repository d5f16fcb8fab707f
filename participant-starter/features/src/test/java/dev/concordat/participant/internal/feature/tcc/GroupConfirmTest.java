package dev.concordat.participant.internal.feature.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.springframework.dao.QueryTimeoutException;

class GroupConfirmTest {

    private final List<List<BranchKey>> batches = new CopyOnWriteArrayList<>();

    @Test
    void branchesThatArriveDuringABatchShareTheNext() throws InterruptedException {
        Semaphore database = new Semaphore(0);
        GroupConfirm group = new GroupConfirm(
                keys -> {
                    batches.add(keys);
                    database.acquireUninterruptibly();
                    return Set.of(keys.get(0));
                },
                Duration.ofMinutes(1));
        Map<Integer, Optional<String>> results = new ConcurrentHashMap<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            int number = i;
            group.recordTry(key(number), "debit");
            Thread thread = new Thread(() -> results.put(number, group.confirm(key(number))));
            threads.add(thread);
            thread.start();
            await().until(() -> thread.getState() == (number == 1 ? Thread.State.WAITING : Thread.State.TIMED_WAITING));
        }

        database.release(2);
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(batches).containsExactly(List.of(key(1)), List.of(key(2), key(3)));
        assertThat(results).isEqualTo(Map.of(1, Optional.of("debit"), 2, Optional.of("debit"), 3, Optional.empty()));
    }

    @Test
    void batchThatHangsDoesNotBlockOtherBranches() {
        CompletableFuture<Set<BranchKey>> response = new CompletableFuture<>();
        GroupConfirm group = new GroupConfirm(
                keys -> {
                    batches.add(keys);
                    return response.join();
                },
                Duration.ofMillis(10));
        group.recordTry(key(1), "debit");
        group.recordTry(key(2), "debit");
        CompletableFuture<Optional<String>> first = CompletableFuture.supplyAsync(() -> group.confirm(key(1)));
        await().until(() -> !batches.isEmpty());

        assertThat(group.confirm(key(2))).isEmpty();

        response.complete(Set.of(key(1)));
        assertThat(first.join()).contains("debit");
        assertThat(batches).containsExactly(List.of(key(1)));
    }

    @Test
    void leavesUnknownBranchesFailuresAndRepeatedOrdersToTheCaller() {
        GroupConfirm group = new GroupConfirm(
                keys -> {
                    batches.add(keys);
                    throw new QueryTimeoutException("planned");
                },
                Duration.ZERO);
        group.recordTry(key(1), "debit");

        assertThat(group.confirm(key(2))).isEmpty();
        assertThat(group.confirm(key(1))).isEmpty();
        assertThat(group.confirm(key(1))).isEmpty();
        assertThat(batches).containsExactly(List.of(key(1)));
    }

    private static BranchKey key(int number) {
        return new BranchKey(TransactionId.of(number, new byte[TransactionId.RANDOM_BYTES]), new BranchId("1.0tcc"));
    }
}
