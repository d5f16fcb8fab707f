package dev.concordat.participant.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresDialect;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.resource.OrderResult;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.internal.transaction.resource.StubResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.dao.QueryTimeoutException;

class StartupRecoveryTest {

    private static final Duration START = Duration.ofSeconds(2);
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final List<PreparedBranch> prepared = new CopyOnWriteArrayList<>();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile Runnable inquiry = requests::incrementAndGet;

    private final ResourceRegistry resource = new StubResource() {
        @Override
        public OrderResult execute(Order order, BranchKey branch) {
            throw new IllegalStateException("nobody orders anything here");
        }

        @Override
        public List<PreparedBranch> inDoubt() {
            return List.copyOf(prepared);
        }
    }.registry();

    private StartupRecovery recovery = recovery(Duration.ofSeconds(30));

    @AfterEach
    void end() {
        recovery.onStarted();
    }

    private StartupRecovery recovery(Duration longest) {
        return new StartupRecovery(
                resource,
                () -> inquiry.run(),
                () -> prepared.stream()
                        .map(branch -> new BlockingBranch(branch.branch(), Instant.EPOCH, List.of("account")))
                        .toList(),
                new PhaseTwo(resource, 1, Duration.ofSeconds(1)),
                new StartupRecovery.Timing(longest, Duration.ofMillis(20), Duration.ofSeconds(1), START));
    }

    private static PreparedBranch branch(int number, Duration age) {
        BranchKey key =
                new BranchKey(TransactionId.of(number, new byte[TransactionId.RANDOM_BYTES]), new BranchId("1"));
        return new PreparedBranch(key, age, Duration.ofMinutes(1));
    }

    private Duration timed() {
        long begin = System.nanoTime();
        recovery.await();
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    @Test
    void doesNotWaitIfNothingIsPrepared() {
        assertThat(timed()).isLessThan(LIMIT);
        assertThat(requests).hasValue(0);
    }

    @Test
    void queriesAndAwaitsBranchesPreparedBeforeStartup() {
        prepared.add(branch(1, START.plusSeconds(60)));
        inquiry = prepared::clear;

        assertThat(timed()).isLessThan(LIMIT);
        assertThat(prepared).isEmpty();
    }

    @Test
    void doesNotAwaitBranchesPreparedAfterStartup() {
        prepared.add(branch(1, START.minusMillis(1)));

        assertThat(timed()).isLessThan(LIMIT);
        assertThat(prepared).hasSize(1);
    }

    @Test
    void aNewBranchOfABusyServiceDoesNotProlongTheWait() {
        prepared.add(branch(1, START.plusSeconds(1)));
        inquiry = () -> {
            prepared.clear();
            prepared.add(branch(2, Duration.ZERO));
        };

        assertThat(timed()).isLessThan(LIMIT);
    }

    @Test
    void startupAndInquiriesContinueAfterTheTimeout() {
        recovery.onStarted();
        recovery = recovery(Duration.ofMillis(200));
        prepared.add(branch(1, START.plusSeconds(1)));

        assertThat(timed()).isBetween(Duration.ofMillis(200), LIMIT);
        int before = requests.get();
        await().atMost(LIMIT).until(() -> requests.get() > before);
    }

    @Test
    void anInquiryThatFailsIsRepeated() {
        prepared.add(branch(1, START.plusSeconds(1)));
        inquiry = () -> {
            if (requests.incrementAndGet() < 3) {
                throw new IllegalStateException("no coordinator");
            }
            prepared.clear();
        };

        assertThat(timed()).isLessThan(LIMIT);
    }

    @Test
    void inquiriesStopAfterStartup() {
        recovery.onStarted();
        recovery = recovery(Duration.ZERO);
        prepared.add(branch(1, START.plusSeconds(1)));
        recovery.await();
        await().atMost(LIMIT).until(() -> requests.get() > 0);

        recovery.onStarted();

        int after = requests.get() + 1;
        await().during(Duration.ofMillis(200)).atMost(LIMIT).until(() -> requests.get() <= after);
    }

    @Test
    void unreachableDatabaseDoesNotFailStartup() {
        StartupRecovery unreachable = new StartupRecovery(
                new StubResource() {
                    @Override
                    public OrderResult execute(Order order, BranchKey branch) {
                        throw new IllegalStateException();
                    }

                    @Override
                    public List<PreparedBranch> inDoubt() {
                        throw new QueryTimeoutException("away");
                    }
                }.registry(),
                requests::incrementAndGet,
                List::of,
                new PhaseTwo(resource, 1, Duration.ofSeconds(1)),
                new StartupRecovery.Timing(LIMIT, Duration.ofMillis(20), Duration.ofSeconds(1), START));

        assertThatNoException().isThrownBy(unreachable::await);
        unreachable.onStarted();
    }

    /**
     * Only this service inquires about a branch prepared before this start. The shorter of the grace period and the age
     * limit applies.
     */
    @ParameterizedTest
    @CsvSource({"5, 60, true", "60, 5, true", "60, 60, false"})
    void queriesBranchesOlderThanEitherLimit(long grace, long age, boolean asks) {
        Gid.Owner owner = new Gid.Owner("concordat", new ParticipantName("bank"));
        PreparedBranch waits = branch(1, Duration.ofSeconds(5));
        prepared.add(waits);
        ScriptedDatabase server = new ScriptedDatabase("app")
                .returnRows("pg_prepared_xacts", "gid,prepared,tables", new Object[] {
                    new Gid(owner, waits.branch(), Duration.ZERO).format(), 0L, new String[] {"account"}
                });
        CoordinatorClient coordinators = mock();
        when(coordinators.outcomes(any(), any())).thenReturn(Optional.empty());

        try (StartupRecovery created = StartupRecovery.create(
                resource,
                () -> new PostgresDialect()
                        .branches(server)
                        .blocking(new Gid.Owner("concordat", new ParticipantName("bank"))),
                owner,
                TestDefaults.clusters(coordinators),
                Duration.ofSeconds(grace),
                new StartupRecovery.Timing(
                        Duration.ZERO, Duration.ofMillis(20), Duration.ofSeconds(1), Duration.ofSeconds(age)))) {
            created.await();
            await().atMost(LIMIT).until(() -> server.sent().size() > 4);
        }

        verify(coordinators, asks ? atLeastOnce() : never()).outcomes(any(), any());
    }
}
