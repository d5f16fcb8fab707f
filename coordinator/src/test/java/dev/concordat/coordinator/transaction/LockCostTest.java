package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Counts the comparisons in the lock table's indexes that one command or deadlock pass makes in a full queue. */
class LockCostTest {

    private static final int N = LockResult.Limit.WAITERS_OF_LOCK.maximum();
    private static final long LOG_N = 10;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private long comparisons;
    private long limit = Long.MAX_VALUE;
    private long requests;
    private LogTime now = TransactionFixtures.START;
    private CoordinatorState state = CoordinatorState.empty()
            .withLocks(new LockTable(
                    new HeldLocks(
                            this.<LockName, Lock>counting(), this.<LockHolder, LockName>index(), SortedIndex.empty()),
                    new LockQueue(
                            TreePMap.empty(),
                            TreePSet.empty(),
                            this.<LockName, LockWaiter>index(),
                            this.<LockHolder, LockWaiter>index(),
                            SortedIndex.empty()),
                    TreePSet.empty(),
                    LockCounters.INITIAL,
                    RecentRequests.NONE));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queueForASharedFreeLockTakesLogarithmicStepsPerCommand(boolean upgraded) {
        if (upgraded) {
            TransactionFixtures.upgrade().forEach(this::apply);
        }
        limit = 100 * LOG_N;
        IntStream.range(0, N).forEach(i -> lock(i, "customer:" + i));
        IntStream.range(0, N).forEach(i -> lock(N + i, "customer:" + i, "merchant"));
        assertThat(state.locks().waiters()).hasSize(N);
        assertThat(waits()).isEmpty();

        IntStream.range(0, N).forEach(i -> finish(N - 1 - i));
        for (int i = 0; i < N; i++) {
            assertThat(state.locks().isHolder(id(N + i))).isTrue();
            finish(N + i);
        }
        assertThat(state.locks().isIdle()).isTrue();
    }

    @Test
    void ringOfHoldersThatShareAFreeLockTakesOnePassPerCommand() {
        TransactionFixtures.upgrade().forEach(this::apply);
        limit = 20L * N * LOG_N;
        IntStream.range(0, N).forEach(i -> lock(i, "own:" + i));
        IntStream.range(0, N).forEach(i -> lock(i, "merchant", "own:" + (i + 1) % N));

        assertThat(waits()).hasSizeBetween(N, 2 * N);
        finish(2);
        assertThat(state.locks().isWaiting(id(1))).isFalse();
    }

    @Test
    void holdersThatAllPassWaitersInOneCommandShareOnePass() {
        TransactionFixtures.upgrade().forEach(this::apply);
        limit = 50L * N * LOG_N;
        for (int i = 0; i < N; i++) {
            apply(new Command.Locking(
                    ++requests,
                    new LockOperation.AcquireTimed(
                            new LockName("timed:" + i),
                            new LockHolder.Timed("job", Header.ANONYMOUS),
                            Duration.ofSeconds(1),
                            Duration.ZERO)));
            lock(i, "own:" + i);
            lock(N + i, "merchant", "own:" + i, "timed:" + i);
            lock(i, "timed:" + i);
        }

        now = now.plus(Duration.ofSeconds(1));
        apply(new Command.AdvanceTime());
        assertThat(state.locks().waiters()).hasSize(N);

        now = now.plus(MINUTE);
        apply(new Command.AdvanceTime());
        assertThat(state.locks().waiters()).isEmpty();
    }

    @Test
    void holderPassesAChainOfReservationsInOnePass() {
        TransactionFixtures.upgrade().forEach(this::apply);
        limit = 10L * N * LOG_N;
        lock(0, "link:0");
        IntStream.rangeClosed(1, N).forEach(i -> lock(i, "link:" + (i - 1), "link:" + i));

        lock(0, "link:" + N);

        assertThat(state.locks().locks()).hasSize(2);
    }

    private <K extends Comparable<K>, V> TreePMap<K, V> counting() {
        return TreePMap.empty((K one, K other) -> {
            if (++comparisons > limit) {
                throw new AssertionError("more than " + limit + " comparisons after request " + requests);
            }
            return one.compareTo(other);
        });
    }

    private <K extends Comparable<K>, V extends Comparable<V>> SortedIndex<K, V> index() {
        return new SortedIndex<>(this.<K, TreePSet<V>>counting());
    }

    private List<LockWait> waits() {
        comparisons = 0;
        return LockWaits.of(state.locks(), Set.of());
    }

    private static TransactionId id(int number) {
        return TransactionFixtures.id(TransactionFixtures.START.millis() + number, 0);
    }

    private void lock(int transaction, String... names) {
        apply(new Command.Locking(
                ++requests,
                new LockOperation.AcquireForTransaction(
                        new Command.Begin(id(transaction), null, MINUTE, null),
                        Stream.of(names).map(LockName::new).toList(),
                        MINUTE)));
    }

    private void finish(int transaction) {
        apply(new Command.DecideCommit(id(transaction), List.of()));
    }

    private void apply(Command command) {
        comparisons = 0;
        state = Protocol.apply(state, command, now).state();
    }
}
