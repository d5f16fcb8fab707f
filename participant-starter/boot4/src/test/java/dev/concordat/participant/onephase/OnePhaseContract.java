package dev.concordat.participant.onephase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.retry.TransientFailures;
import dev.concordat.participant.testapp.Letter;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.internal.OnePhase;
import dev.concordat.verification.support.Database;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** What one-phase commit does in every database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OnePhaseContract {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    final StubCoordinator coordinator = new StubCoordinator();
    final OnePhaseApplication.Methods methods;
    final JdbcTemplate jdbc;
    final JdbcTemplate plain;
    final FaultyLink link;
    final Database database;
    private final ConfigurableApplicationContext context;
    private final EntityManager entities;
    private final String commitMarker;
    private final AtomicLong ids = new AtomicLong();
    private final List<Integer> statuses = new CopyOnWriteArrayList<>();
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private long firstId;

    enum Style {
        JDBC,
        JPA,
        CONVERSATION,
        EARLY_JDBC,
        EARLY_JPA
    }

    /** {@code commitMarker} is a text that only the request with the COMMIT contains. */
    OnePhaseContract(Database database, String commitMarker) throws IOException {
        this.database = database;
        this.commitMarker = commitMarker;
        plain = new JdbcTemplate(JdbcFixture.dataSource(database));
        plain.execute("create table Letter (id bigint primary key, text varchar(64))");
        link = new FaultyLink(database);
        context = OnePhaseApplication.start(coordinator, database, link.url());
        methods = context.getBean(OnePhaseApplication.Methods.class);
        jdbc = context.getBean(JdbcTemplate.class);
        entities = SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
        context.getBean("concordatOnePhaseMeters", MeterBinder.class).bindTo(meters);
    }

    @BeforeEach
    void reset() {
        coordinator.reset();
        coordinator.respondWith(request -> request.path().endsWith("/commit")
                ? new StubCoordinator.Response(200, "{\"status\":\"committing\",\"decision\":\"commit\"}")
                : StubCoordinator.committing(request));
        link.blockTombstones(false);
        statuses.clear();
        firstId = ids.get();
    }

    @AfterAll
    void stop() throws IOException {
        PhaseTwo phaseTwo = context.getBean(PhaseTwo.class);
        context.getBean(ResourceRegistry.class)
                .inDoubt()
                .forEach(prepared -> phaseTwo.executeNow(Order.ABORT, prepared.branch()));
        context.close();
        link.close();
        coordinator.close();
    }

    void insert() {
        insertWith(jdbc);
    }

    void insertWith(JdbcTemplate template) {
        template.update("insert into Letter (id, text) values (?, 'a')", ids.incrementAndGet());
    }

    long rows() {
        return Objects.requireNonNull(
                plain.queryForObject("select count(*) from Letter where id > ?", Long.class, firstId));
    }

    /** Writes one row, and runs {@code more} in the same local transaction. */
    void write(Style style, Runnable more) {
        Runnable work = () -> {
            if (style == Style.JPA || style == Style.EARLY_JPA) {
                entities.persist(new Letter(ids.incrementAndGet(), "a"));
            } else {
                insert();
            }
            more.run();
        };
        switch (style) {
            case JDBC -> methods.jdbc(work);
            case JPA -> methods.jpa(work);
            case CONVERSATION -> methods.conversation(() -> methods.local(work));
            case EARLY_JDBC -> methods.earlyJdbc(work);
            case EARLY_JPA -> methods.earlyJpa(work);
        }
    }

    private void recordStatus() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                statuses.add(status);
            }
        });
    }

    private void assertEndedLocally(long rows, int status) {
        assertThat(rows()).isEqualTo(rows);
        assertThat(coordinator.decisions()).isEmpty();
        await().pollDelay(Duration.ZERO)
                .atMost(LIMIT)
                .untilAsserted(() -> assertThat(statuses).containsExactly(status));
    }

    void assertCommittedInTwoPhases(long rows) {
        assertThat(coordinator.decisions()).anyMatch(request -> request.path().endsWith("/commit"));
        assertThat(rows()).isEqualTo(rows);
    }

    private double counted(String outcome) {
        return meters.get("concordat.commits.one.phase")
                .tag("outcome", outcome)
                .functionCounter()
                .count();
    }

    @ParameterizedTest
    @EnumSource
    void commitsWithoutTheCoordinators(Style style) {
        Set<BranchKey> notified = context.getBean(OnePhaseApplication.class).committed;
        notified.clear();
        double before = counted("committed");

        write(style, this::recordStatus);

        assertEndedLocally(1, TransactionSynchronization.STATUS_COMMITTED);
        assertThat(counted("committed")).isEqualTo(before + 1);
        assertThat(notified).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void returnsNormallyIfOnlyTheResponseIsLost(Style style) {
        link.arm(commitMarker, FaultyLink.Fault.LOSE_RESPONSE);

        write(style, this::recordStatus);

        assertThat(link.hasFired()).isTrue();
        assertEndedLocally(1, TransactionSynchronization.STATUS_COMMITTED);
    }

    @ParameterizedTest
    @EnumSource
    void abortsIfTheRequestIsLost(Style style) {
        link.arm(commitMarker, FaultyLink.Fault.LOSE_REQUEST);

        assertThatThrownBy(() -> write(style, () -> {})).isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(rows()).isZero();
        assertThat(coordinator.decisions()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC", "EARLY_JDBC"})
    void commitThatArrivesAfterTheReportedAbortFails(Style style) throws InterruptedException {
        link.arm(OnePhase.FENCE_BRANCH, FaultyLink.Fault.DELAY_REQUEST);

        assertThatThrownBy(() -> write(style, this::recordStatus))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(link.release()).isTrue();
        assertEndedLocally(0, TransactionSynchronization.STATUS_ROLLED_BACK);
    }

    /** The interrupt ends the attempts, which would otherwise last for the decision budget. */
    @ParameterizedTest
    @EnumSource
    void outcomeIsUnknownWhileTheFenceIsUnreachable(Style style) {
        link.arm(commitMarker, FaultyLink.Fault.LOSE_RESPONSE);
        link.blockTombstones(true);
        double before = counted("unknown");
        FutureTask<Boolean> call = new FutureTask<>(() -> write(style, this::recordStatus), true);
        Thread caller = new Thread(call);

        caller.start();
        await().atMost(LIMIT).until(link::hasFired);
        caller.interrupt();

        assertThatThrownBy(() -> call.get(1, TimeUnit.MINUTES))
                .cause()
                .isInstanceOf(UnknownOutcomeException.class)
                .hasMessageContaining("concordat_fence")
                .doesNotMatch(new TransientFailures());
        assertThat(counted("unknown")).isEqualTo(before + 1);
        // Only a synchronization of the method's own local transaction runs without an outcome.
        assertThat(statuses)
                .isEqualTo(
                        style == Style.CONVERSATION ? List.of() : List.of(TransactionSynchronization.STATUS_UNKNOWN));
        assertThat(coordinator.decisions()).isEmpty();
    }

    @Test
    void conversationCommitsSeveralLocalTransactionsAtItsEnd() {
        methods.conversation(() -> {
            methods.jdbc(this::insert);
            write(Style.JPA, this::recordStatus);
            assertThat(rows()).isZero();
        });

        assertEndedLocally(2, TransactionSynchronization.STATUS_COMMITTED);
    }

    @Test
    void joinedMethodDoesNotCommit() {
        Runnable work = () -> {
            methods.jdbc(this::insert);
            assertThat(rows()).isZero();
        };
        context.getBean(GlobalTransactionTemplate.class)
                .execute(GlobalTransactionOptions.DEFAULTS.withPrepare(Prepare.ON_RETURN), transaction -> {
                    work.run();
                    return true;
                });
        assertCommittedInTwoPhases(1);
        reset();

        methods.early(work);

        assertCommittedInTwoPhases(1);
    }

    @ParameterizedTest
    @EnumSource
    void takesTwoPhasesOnceTheApplicationHasTheId(Style style) {
        write(
                style,
                () -> assertThat(
                                GlobalTransactionContext.current().orElseThrow().id())
                        .isNotNull());

        assertCommittedInTwoPhases(1);
    }

    @ParameterizedTest
    @EnumSource
    void takesTwoPhasesAfterACallThatOnlyRead(Style style) {
        write(style, () -> {
            BranchRegistry registry = BranchScope.current().orElseThrow().branches();
            registry.calls().recordResponse(registry.calls().open(), new BranchesHeader(List.of()));
        });

        assertCommittedInTwoPhases(1);
    }

    @Test
    void takesTwoPhasesWithAnIdempotencyKey() {
        long id = ids.incrementAndGet();

        methods.keyed(id);
        methods.keyed(id);

        assertCommittedInTwoPhases(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC", "EARLY_JDBC"})
    void takesTwoPhasesWithALock(Style style) {
        write(style, () -> BranchScope.current().orElseThrow().branches().requireDecision());

        assertCommittedInTwoPhases(1);
    }

    @Test
    void includesATaskThatWritesAfterTheLocalCommit() {
        write(Style.EARLY_JDBC, () -> {
            BranchRegistry registry = BranchScope.current().orElseThrow().branches();
            Executor threadPerTask = task -> new Thread(task).start();
            GlobalTransactionContext.wrap(threadPerTask).execute(() -> {
                await().atMost(LIMIT).until(() -> registry.workCount() > 0 || registry.isSealed());
                methods.local(this::insert);
            });
        });

        assertCommittedInTwoPhases(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC", "EARLY_JDBC"})
    void callbackOnTheCommittingThreadCanStillAbort(Style style) {
        TransactionSynchronization failing = new TransactionSynchronization() {
            @Override
            public void suspend() {}

            @Override
            public void afterCommit() {
                throw new IllegalStateException("late");
            }
        };

        assertThatThrownBy(() -> write(style, () -> TransactionSynchronizationManager.registerSynchronization(failing)))
                .hasMessage("late");

        assertThat(rows()).isZero();
    }

    @Test
    void abortsOnAFailureThatTheLocalTransactionIgnores() throws Exception {
        assertThatThrownBy(() -> methods.strict(() -> {
                    insert();
                    throw new IOException("checked");
                }))
                .hasMessage("checked");
        CompletableFuture<String> result = methods.strict(() -> {
            insert();
            return CompletableFuture.failedFuture(new IOException("future"));
        });

        assertThat(result).isCompletedExceptionally();

        assertThat(rows()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void abortsIfRollbackOnly(Style style) {
        assertThatThrownBy(() -> write(
                        style,
                        () -> GlobalTransactionContext.current().orElseThrow().setRollbackOnly("no")))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(rows()).isZero();
    }

    @Test
    void abortsAfterTheDeadline() {
        assertThatThrownBy(() -> methods.hurried(() -> {
                    insert();
                    GlobalTransaction transaction =
                            GlobalTransactionContext.current().orElseThrow();
                    await().atMost(LIMIT).until(() -> transaction.timeLeft().isZero());
                }))
                .hasMessageContaining("timed out");

        assertThat(rows()).isZero();
    }

    /** Returns how many more round trips than a local transaction a one-phase commit takes. */
    int extraRoundTrips(Style style) {
        int local = link.roundTrips(() -> methods.local(this::insert));
        assertThat(local).isPositive();
        return link.roundTrips(() -> write(style, () -> {})) - local;
    }
}
