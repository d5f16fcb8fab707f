package dev.concordat.participant.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.resource.OrderResult;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.StubResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.slf4j.LoggerFactory;

/** Tests the log messages while startup waits for the service's branches, and when the wait ends. */
class StartupRecoveryWaitTest {

    private static final Duration START = Duration.ofSeconds(2);
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final BranchKey KEY =
            new BranchKey(TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]), new BranchId("1"));
    private static final BranchKey YOUNG = new BranchKey(KEY.transaction(), new BranchId("2"));

    private final List<PreparedBranch> prepared = new CopyOnWriteArrayList<>(List.of(
            new PreparedBranch(KEY, START, Duration.ofMinutes(1)),
            new PreparedBranch(YOUNG, Duration.ZERO, Duration.ofMinutes(1))));
    private final AtomicInteger checks = new AtomicInteger();
    private final PhaseTwo phaseTwo = Mockito.mock();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private volatile int endsAfter = Integer.MAX_VALUE;
    private StartupRecovery recovery = newRecovery(Duration.ZERO);

    private final StubResource resource = new StubResource() {
        @Override
        public OrderResult execute(Order order, BranchKey branch) {
            throw new IllegalStateException("nobody orders anything here");
        }

        @Override
        public List<PreparedBranch> inDoubt() {
            if (checks.incrementAndGet() > endsAfter) {
                prepared.clear();
            }
            return List.copyOf(prepared);
        }
    };

    StartupRecoveryWaitTest() {
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(StartupRecovery.class);
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        Thread.interrupted();
        recovery.onStarted();
        Logger logger = (Logger) LoggerFactory.getLogger(StartupRecovery.class);
        logger.setLevel(null);
        logger.detachAppender(log);
    }

    private StartupRecovery newRecovery(Duration longest) {
        return new StartupRecovery(
                new StubResource() {
                    @Override
                    public OrderResult execute(Order order, BranchKey branch) {
                        return resource.execute(order, branch);
                    }

                    @Override
                    public List<PreparedBranch> inDoubt() {
                        return resource.inDoubt();
                    }
                }.registry(),
                () -> {},
                () -> prepared.stream()
                        .map(branch -> new BlockingBranch(branch.branch(), Instant.EPOCH, List.of("account")))
                        .toList(),
                phaseTwo,
                new StartupRecovery.Timing(longest, Duration.ofMillis(20), Duration.ofSeconds(1), START));
    }

    private List<String> logged(Level level) {
        return log.list.stream()
                .filter(event -> event.getLevel() == level)
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    private void await(Duration longest) {
        recovery.onStarted();
        recovery = newRecovery(longest);
        recovery.await();
    }

    @Test
    void awaitedBranchIsLoggedOnceWithItsLockedTables() {
        await(Duration.ofMillis(700));

        assertThat(logged(Level.WARN).get(0))
                .isEqualTo("Startup is waiting for the outcome of a prepared branch of this service, transaction="
                        + KEY.transaction() + ", branch=1, preparedAt=1970-01-01T00:00:00Z, tables=[account]");
        assertThat(logged(Level.WARN)).hasSize(2);
        assertThat(logged(Level.WARN).get(1)).startsWith("Startup continues").endsWith("branches=1");
    }

    @Test
    void shortWaitIsNotLogged() {
        endsAfter = 2;

        await(LIMIT);

        assertThat(logged(Level.WARN)).isEmpty();
        assertThat(logged(Level.INFO))
                .singleElement()
                .asString()
                .startsWith("Startup recovery finished all previously prepared branches, branches=1, waited=PT0.");
    }

    @Test
    void timeoutBeforeTheFirstMessageStillLogsTheWait() {
        await(Duration.ZERO);

        assertThat(logged(Level.WARN)).hasSize(2);
        assertThat(logged(Level.WARN).get(0)).startsWith("Startup is waiting for the outcome");
    }

    @Test
    void pausesBetweenDatabaseQueries() {
        await(Duration.ofMillis(550));

        assertThat(checks).hasValueBetween(3, 9);
    }

    @Test
    void anInterruptEndsTheWaitingAndStaysSet() {
        Thread.currentThread().interrupt();

        await(LIMIT);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(logged(Level.WARN)).anyMatch(line -> line.startsWith("Startup continues"));
    }

    @Test
    void lastCheckDeterminesWhetherBranchesHoldLocks() {
        assertThat(recovery.hasBlockingBranches()).isFalse();
        await(Duration.ZERO);
        Awaitility.await().atMost(LIMIT).until(() -> recovery.hasBlockingBranches());

        prepared.clear();

        Awaitility.await().atMost(LIMIT).until(() -> !recovery.hasBlockingBranches());
    }

    @Test
    void abandonedStartupLogsTheBranchesThatMayHaveBlockedIt() {
        await(Duration.ZERO);
        Awaitility.await().atMost(LIMIT).until(() -> recovery.hasBlockingBranches());

        recovery.close();

        assertThat(logged(Level.ERROR))
                .hasSize(2)
                .allMatch(line ->
                        line.startsWith("Startup was aborted while a prepared branch of this service held its locks"));
        Mockito.verify(phaseTwo, Mockito.atLeastOnce()).close();
    }

    @Test
    void shutdownAfterStartupLogsNoBlockingBranches() {
        await(Duration.ZERO);
        Awaitility.await().atMost(LIMIT).until(() -> recovery.hasBlockingBranches());
        recovery.onStarted();
        Mockito.clearInvocations(phaseTwo);

        recovery.close();

        assertThat(logged(Level.ERROR)).isEmpty();
        Mockito.verify(phaseTwo).close();
    }
}
