package dev.concordat.verification.sagas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.TimedLock;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.id.TransactionIds;
import dev.concordat.verification.probe.UnseenClient;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.site.SingleNodeCluster;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.AbstractAdvisingBeanPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.transaction.annotation.Transactional;
import tools.jackson.databind.JsonNode;

/** Suspends and resumes sagas at real coordinators: after failures, with locks and at two clusters. */
@Tag("slow")
class SuspendedSagaIT {

    private static final GlobalTransactionOptions SAGA =
            GlobalTransactionOptions.DEFAULTS.withSaga().withTimeout(Duration.ofMinutes(10));
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Database DATABASE = database();

    @AutoClose
    private static final ConfigurableApplicationContext AGENCY = start(settings("turn-agency"));

    private final String trip = UUID.randomUUID().toString();
    private final Agency agency = AGENCY.getBean(Agency.class);
    private final GlobalTransactionTemplate global = AGENCY.getBean(GlobalTransactionTemplate.class);
    private final DistributedLocks locks = AGENCY.getBean(DistributedLocks.class);

    static class Approvals {

        @GlobalTransactional(resume = "#saga", noRollbackFor = IllegalArgumentException.class)
        @Transactional(readOnly = true)
        public void approve(String saga, String argument) {
            if (argument.equals("body fails")) {
                throw new IllegalStateException(argument);
            }
        }

        @GlobalTransactional(resume = "#saga", idempotencyKey = "#saga")
        public void approveOnce(String saga, String argument) {}
    }

    record Payer(String account) {}

    record Charge(String chargeId) {}

    static class Payments {

        @TccBranch(name = "pay", cancel = "refund")
        public Charge pay(String trip, Payer payer) {
            return new Charge("c1");
        }

        void refund(String trip, Payer payer, Charge charge) {
            SharedServers.execute(
                    DATABASE,
                    "insert into journal (trip, entry) values ('%s', 'refund %s to %s')"
                            .formatted(trip, charge.chargeId(), payer.account()));
        }
    }

    /** Adds its advice behind that of the transactions, as Spring's method validation does. */
    static class Validation extends AbstractAdvisingBeanPostProcessor {

        private static final long serialVersionUID = 1L;

        Validation() {
            MethodInterceptor advice = call -> switch (String.valueOf(call.getArguments()[1])) {
                case "invalid" -> throw new IllegalArgumentException("invalid");
                case "denied" -> throw new SecurityException("denied");
                case "cached" -> null;
                default -> call.proceed();
            };
            advisor = new DefaultPointcutAdvisor(
                    new StaticMethodMatcherPointcut() {
                        @Override
                        public boolean matches(Method method, Class<?> type) {
                            return method.getDeclaringClass() == Approvals.class;
                        }
                    },
                    advice);
        }
    }

    private static Database database() {
        Database database = SharedServers.shared().createDatabase("turns");
        SharedServers.execute(database, Bookings.SCHEMA);
        return database;
    }

    private static Map<String, String> settings(String name) {
        return TripService.settings(name, DATABASE, Ports.free());
    }

    private static ConfigurableApplicationContext start(Map<String, String> settings) {
        return Applications.start(
                settings, TripService.class, Agency.class, Approvals.class, Validation.class, Payments.class);
    }

    @AfterEach
    void repairHandlers() {
        Bookings.FAILURES.clear();
    }

    @Test
    void onlyAFailureOfTheBodyAbortsAResumedSaga() {
        Approvals approvals = AGENCY.getBean(Approvals.class);
        String id = agency.beginLong(trip, "a, suspend");

        for (String rejected : List.of("denied", "invalid")) {
            assertThatThrownBy(() -> approvals.approve(id, rejected)).hasMessage(rejected);
        }
        approvals.approve(id, "cached");
        assertThatThrownBy(() -> approvals.approve(id, "body fails")).hasMessage("body fails");

        awaitJournal("try a", "cancel a after 0");
    }

    @Test
    void keyStaysFreeUntilTheBodyRuns() {
        Approvals approvals = AGENCY.getBean(Approvals.class);
        String id = agency.beginLong(trip, "a, suspend");

        assertThatThrownBy(() -> approvals.approveOnce(id, "invalid")).hasMessage("invalid");
        approvals.approveOnce(id, "cached");
        approvals.approveOnce(id, "valid");

        awaitConfirmed("a");
    }

    /** Editing the stored JSON has the effect of a deployment that changes the class. */
    @ParameterizedTest
    @CsvSource({
        "result, chargeId, reference, chargeId",
        "arguments, account, iban, account",
        "result, \"c1\", 17, chargeId"
    })
    void cancelWaitsUntilItsStoredValueFitsTheClass(String column, String current, String stored, String field) {
        String id = global.execute(SAGA, saga -> {
            agency.begin(trip, "a, suspend");
            AGENCY.getBean(Payments.class).pay(trip, new Payer("p1"));
            return Objects.requireNonNull(saga).id().value();
        });
        String edit = "update concordat_tcc set %1$s = replace(%1$s, '%2$s', '%3$s') where transaction_id = '%4$s'";
        SharedServers.execute(DATABASE, edit.formatted(column, current, stored, id));

        assertThatThrownBy(() -> agency.resume(trip, id, "fail")).hasMessageContaining("planned");
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(view(id).toString()).contains(field));
        assertThat(journal()).containsExactly("try a");

        SharedServers.execute(DATABASE, edit.formatted(column, stored, current, id));
        awaitJournal("try a", "refund c1 to p1", "cancel a after 0");
    }

    @Test
    void resumingCanBeTriedAnyNumberOfTimes() {
        String id = agency.beginLong(trip, "a, suspend");
        String holder = agency.beginLong(trip, "lock, suspend");
        GlobalTransactionOptions locking = resume(id).withLocks(trip).withLockWait(Duration.ZERO);

        for (int attempt = 0; attempt < 35; attempt++) {
            assertThatThrownBy(() -> global.execute(locking, saga -> true))
                    .isInstanceOf(CannotAcquireLockException.class);
        }
        assertThat(view(id).path("branches")).hasSize(1);
        agency.resume(trip, holder, "read");
        agency.resume(trip, id, "read");

        awaitJournal("try a", "confirm a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT10M", "P7D"})
    void releasedTimedLockIsFreeWhileTheSagaIsSuspended(Duration timeout) {
        String id = global.execute(SAGA.withTimeout(timeout), saga -> lockAndRun("a, suspend"));
        global.execute(resume(id), saga -> lockAndRun("b, suspend"));

        await().atMost(LIMIT).until(this::isFree);

        global.execute(resume(id), saga -> lockAndRun("read"));
        awaitJournal("try a", "try b", "confirm a", "confirm b");
    }

    @Test
    void releasedTimedLockStaysHeldWhileTheSuspendedSagaHasAPreparedBranch() throws InterruptedException {
        String id = global.execute(SAGA, saga -> lockAndRun("write, suspend"));

        assertThat(locks.tryAcquire(trip, LIMIT, Duration.ofSeconds(1))).isEmpty();

        agency.resume(trip, id, "read");
        await().atMost(LIMIT).until(this::isFree);
    }

    /** The renewals of another lock are the clock: a running transaction keeps the timed lock that it has released. */
    @Test
    void suspendedSagaCausesNoRequestsButInquiries() throws IOException {
        Map<String, String> settings = settings("turn-quiet");
        String clock = "clock-" + UUID.randomUUID();
        try (RecordingProxy proxy = new RecordingProxy(SharedServers.shared().coordinator())) {
            settings.put("concordat.coordinator.urls", proxy.url());
            try (ConfigurableApplicationContext quiet = start(settings)) {
                GlobalTransactionTemplate template = quiet.getBean(GlobalTransactionTemplate.class);
                DistributedLocks timed = quiet.getBean(DistributedLocks.class);
                String id = template.execute(SAGA.withTimeout(Duration.ofDays(7)), saga -> {
                    timed.tryAcquire(trip, LIMIT).orElseThrow().close();
                    return quiet.getBean(Agency.class).begin(trip, "a, suspend");
                });
                LongSupplier requests = () -> proxy.count(id) + proxy.count(trip);
                assertThat(requests.getAsLong()).isPositive();

                template.execute(GlobalTransactionOptions.DEFAULTS.withTimeout(LIMIT.multipliedBy(2)), running -> {
                    timed.tryAcquire(clock, LIMIT).orElseThrow().close();
                    await().atMost(LIMIT).until(() -> {
                        long before = requests.getAsLong();
                        long ticks = proxy.count(clock);
                        await().atMost(LIMIT).until(() -> proxy.count(clock) >= ticks + 3);
                        return requests.getAsLong() == before;
                    });
                    return true;
                });

                template.execute(resume(id), saga -> true);
                awaitConfirmed("a");
            }
        }
    }

    private String lockAndRun(String scripts) {
        locks.tryAcquire(trip, LIMIT).orElseThrow().close();
        GlobalTransactionContext.outside((Runnable) () -> assertThat(isFree()).isFalse())
                .run();
        return agency.begin(trip, scripts);
    }

    @Test
    void sagaOfAFurtherClusterHoldsItsLocksUntilItHasFinished(@TempDir Path data) throws IOException {
        try (ProcessReaper reaper = ProcessReaper.start(data)) {
            JavaProcess other = SingleNodeCluster.start("b", data, reaper);
            other.awaitReady();
            Map<String, String> settings = settings("turn-sharded");
            settings.put("concordat.coordinator.clusters.b.urls", other.url().toString());
            settings.put("concordat.coordinator.draining", "true");
            try (ConfigurableApplicationContext sharded = start(settings)) {
                TransactionId anyId = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);
                await().atMost(LIMIT)
                        .until(() -> sharded.getBean(Clusters.class)
                                .choose(anyId)
                                .id()
                                .equals("b"));
                Agency remote = sharded.getBean(Agency.class);
                GlobalTransactionTemplate template = sharded.getBean(GlobalTransactionTemplate.class);
                String first = remote.beginLong(trip, "a, suspend");
                String second = remote.beginLong(trip, "suspend");
                GlobalTransactionOptions impatient =
                        resume(second).withLocks(trip).withLockWait(Duration.ZERO);

                template.execute(resume(first).withLocks(trip), saga -> remote.begin(trip, "suspend"));
                assertThatThrownBy(() -> template.execute(impatient, saga -> true))
                        .isInstanceOf(CannotAcquireLockException.class);

                Bookings.FAILURES.put("a", new IllegalStateException("the hotel is offline"));
                assertThatThrownBy(() ->
                                template.execute(resume(first).withLocks(trip), saga -> remote.begin(trip, "b fail")))
                        .hasMessageContaining("planned");
                awaitJournal("try a", "try b", "cancel b after 0");
                assertThatThrownBy(() -> template.execute(impatient.withLockWait(Duration.ofSeconds(1)), saga -> true))
                        .isInstanceOf(CannotAcquireLockException.class);

                Bookings.FAILURES.clear();
                template.execute(impatient.withLockWait(LIMIT), saga -> true);
                assertThat(journal()).contains("cancel a after 1");
                await().atMost(LIMIT).until(this::isFree);
            }
            assertResumesWithLocksWithoutADatabase(other.url());
        }
    }

    private void assertResumesWithLocksWithoutADatabase(URI otherCluster) {
        Map<String, String> settings = Applications.settings("turn-orchestrator", null);
        settings.put("concordat.coordinator.clusters.b.urls", otherCluster.toString());
        try (ConfigurableApplicationContext orchestrator = Applications.start(settings)) {
            GlobalTransactionTemplate template = orchestrator.getBean(GlobalTransactionTemplate.class);
            Clusters clusters = orchestrator.getBean(Clusters.class);
            await().atMost(LIMIT)
                    .until(() -> clusters.choose(new TransactionIds(Clock.systemUTC()).next())
                            .id()
                            .equals("b"));
            for (int round = 0; round < 8; round++) {
                String id = template.execute(SAGA, saga -> agency.begin(trip, "suspend"));
                template.execute(resume(id).withLocks(trip), saga -> true);
            }
        }
    }

    private static GlobalTransactionOptions resume(String id) {
        return GlobalTransactionOptions.DEFAULTS.withResume(TransactionId.parse(id));
    }

    private boolean isFree() {
        Optional<TimedLock> lock = locks.tryAcquire(trip, LIMIT);
        lock.ifPresent(TimedLock::close);
        return lock.isPresent();
    }

    private static JsonNode get(String url) {
        return Objects.requireNonNull(
                UnseenClient.builder().build().get().uri(url).retrieve().body(JsonNode.class));
    }

    private static JsonNode view(String id) {
        return get(SharedServers.shared().coordinator() + "/v1/transactions/" + id);
    }

    private void awaitConfirmed(String... items) {
        awaitJournal(Stream.of(items)
                .flatMap(item -> Stream.of("try " + item, "confirm " + item))
                .toArray(String[]::new));
    }

    private void awaitJournal(String... entries) {
        await().atMost(LIMIT).untilAsserted(() -> assertThat(journal()).containsExactlyInAnyOrder(entries));
    }

    private List<String> journal() {
        return SharedServers.query(DATABASE, "select entry from journal where trip = '" + trip + "' order by id");
    }
}
