package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.LockResult.Limit;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases of locks that need an exact order of commands, or an exact time. */
class LockRulesTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final LockName A = new LockName("a");
    private static final LockName B = new LockName("b");
    private static final LockName C = new LockName("c");

    private final TestReplica replica = new TestReplica();
    private long requests;

    @Test
    void aFreeLockIsReservedForAnEarlierWaiterAndTheEdgesLeadToTheHolder() {
        lock(1, A);
        assertThat(lock(2, A, B)).isInstanceOf(LockResult.Queued.class);
        assertThat(lock(3, B)).isInstanceOf(LockResult.Queued.class);

        assertThat(LockWaits.of(replica.state().locks(), Set.of(id(1), id(3))))
                .containsExactly(
                        new LockWait(3, LockWait.Vertex.of(id(3)), B, new LockWait.Vertex(id(2), 2L)),
                        new LockWait(2, new LockWait.Vertex(id(2), 2L), A, LockWait.Vertex.of(id(1))));
        replica.apply(new Command.Locking(2, new LockOperation.StopWaiting()));
        assertThat(replica.state().locks().isHolder(id(3))).isTrue();
    }

    @Test
    void aHolderPassesTheWaitersThatItBlocksEvenIndirectly() {
        lock(1, A);
        lock(2, A, B);
        lock(3, B, C);

        assertThat(lock(1, C)).isInstanceOf(LockResult.Granted.class);
    }

    @Test
    void aRepeatedRequestIsGrantedInThePlaceOfTheFirst() {
        lock(1, A);
        lock(2, A);
        lock(3, A);
        lock(2, A);

        replica.apply(new Command.DecideCommit(id(1), List.of()));

        assertThat(replica.state().locks().waiters())
                .extracting(LockWaiter::holder)
                .containsExactly(new LockHolder.Transaction(id(3)));
    }

    @Test
    void theTtlStartsAtTheGrant() {
        take(A, "first", Duration.ofSeconds(50));
        take(A, "second", Duration.ofSeconds(5));

        replica.advance(Duration.ofSeconds(50));

        assertThat(replica.state().locks().locks())
                .extracting(Lock::expiresAt)
                .containsExactly(TransactionFixtures.START.plus(Duration.ofSeconds(55)));
    }

    @Test
    void aRequestThatArrivesAfterItsCancellationAcquiresNothing() {
        replica.apply(new Command.Locking(1, new LockOperation.StopWaiting()));

        assertThat(take(A, "late", MINUTE)).isInstanceOf(LockResult.Held.class);
        assertThat(replica.state().locks().isIdle()).isTrue();
    }

    @Test
    void requestsBeyondALimitAreRefusedAndHoldersStillRenew() {
        IntStream.range(0, Limit.LOCKS.maximum()).forEach(i -> take(new LockName("n" + i), "holder", MINUTE));
        assertThat(take(A, "holder", MINUTE)).isEqualTo(new LockResult.LimitReached(Limit.LOCKS));

        int perLock = Limit.WAITERS_OF_LOCK.maximum();
        IntStream.range(0, perLock).forEach(i -> take(new LockName("n0"), "waiter" + i, MINUTE));
        assertThat(take(new LockName("n0"), "last", MINUTE))
                .isEqualTo(new LockResult.LimitReached(Limit.WAITERS_OF_LOCK));

        IntStream.range(perLock, Limit.WAITERS.maximum()).forEach(i -> take(new LockName("n" + i), "waiter", MINUTE));
        assertThat(take(new LockName("n1"), "last", MINUTE)).isEqualTo(new LockResult.LimitReached(Limit.WAITERS));
        assertThat(take(new LockName("n0"), "holder", MINUTE)).isInstanceOf(LockResult.Granted.class);
    }

    @Test
    void aRestoreKeepsOnlyTheLocksOfDecidedTransactions() {
        lock(1, A);
        replica.apply(new Command.DecideCommit(id(1), List.of(TransactionFixtures.prepared("1"))));
        lock(2, B);
        take(C, "timed", MINUTE);
        lock(3, A);

        LockTable restored = replica.state()
                .restoredFromBackup(TransactionFixtures.START.plus(MINUTE))
                .locks();

        assertThat(restored.locks()).extracting(Lock::name).containsExactly(A);
        assertThat(restored.waiters()).isEmpty();
    }

    @Test
    void tokensStayBelowTwoToTheFiftyThirdAfterAnyRestore() {
        assertThat(LockCounters.INITIAL.next(new LogTime(Long.MAX_VALUE)).lastToken())
                .isBetween(1L << 52, (1L << 53) - (1L << 45));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unfinishedAbortKeepsItsLocksBeyondTheRetention(boolean upgradedFirst) {
        if (upgradedFirst) {
            TransactionFixtures.upgrade().forEach(replica::apply);
        }
        lock(1, A);
        replica.apply(TransactionFixtures.abort(TransactionFixtures.prepared("1")));
        TransactionFixtures.upgrade().forEach(replica::apply);
        replica.apply(TransactionFixtures.failure("1"));

        replica.advance(TransactionFixtures.RETENTION.multipliedBy(3));
        assertThat(replica.state().locks().isHolder(id(1))).isTrue();

        replica.apply(TransactionFixtures.acknowledge("1"));
        assertThat(replica.state().locks().isIdle()).isTrue();
        assertThat(replica.advance(TransactionFixtures.RETENTION.multipliedBy(2))
                        .state()
                        .isForgotten(id(1)))
                .isTrue();
    }

    @Test
    void tokensRiseWhenALockMovesToAnotherClusterAndBack() {
        TestReplica other = new TestReplica();
        List<Long> tokens = new ArrayList<>();
        for (TestReplica cluster : List.of(replica, replica, other, other, other, other, replica)) {
            TransactionFixtures.upgrade().forEach(cluster::apply);
            cluster.setClock(TransactionFixtures.START.plus(MINUTE.multipliedBy(tokens.size())));
            cluster.apply(new Command.Locking(
                    ++requests,
                    new LockOperation.AcquireTimed(A, new LockHolder.Timed("job", Header.ANONYMOUS), MINUTE, MINUTE)));
            tokens.add(cluster.state().locks().counters().lastToken());
        }

        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    private static TransactionId id(int number) {
        return TransactionFixtures.id(TransactionFixtures.START.millis(), number);
    }

    private LockResult lock(int transaction, LockName... names) {
        return apply(new LockOperation.AcquireForTransaction(
                new Command.Begin(id(transaction), null, MINUTE, null), List.of(names), MINUTE));
    }

    private LockResult take(LockName name, String holder, Duration ttl) {
        return apply(new LockOperation.AcquireTimed(name, new LockHolder.Timed(holder, Header.ANONYMOUS), ttl, MINUTE));
    }

    private LockResult apply(LockOperation operation) {
        return ((Reply.OfLocks) replica.apply(new Command.Locking(++requests, operation))).result();
    }
}
