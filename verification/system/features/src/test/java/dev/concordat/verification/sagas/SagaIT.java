package dev.concordat.verification.sagas;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.SagaNotSuspendedException;
import dev.concordat.participant.SagaNotSuspendedException.State;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.tcc.TccRuntime;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.propagation.GrpcClientPropagation;
import dev.concordat.participant.propagation.GrpcServerPropagation;
import dev.concordat.participant.tcc.CannotCancelException;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.probe.UnseenClient;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.site.SingleNodeCluster;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.TextMethods;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.http.MediaType;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.JsonNode;

/** Runs sagas across two services and a real coordinator. Recovery runs eagerly, so that it would overtake the orders if it could. */
class SagaIT {

    private static final GlobalTransactionOptions SAGA =
            GlobalTransactionOptions.DEFAULTS.withSaga().withTimeout(Duration.ofMinutes(5));
    private static final GlobalTransactionOptions TOLERANT =
            GlobalTransactionOptions.DEFAULTS.withTolerateLostCalls(true).withSaga();
    private static final Database DATABASE = database();
    private static final int HOME_PORT = Ports.free();
    private static final int AWAY_PORT = Ports.free();
    private static final String HOME = "@" + HOME_PORT + " ";
    private static final String AWAY = "@" + AWAY_PORT + " ";

    @AutoClose
    private static final ConfigurableApplicationContext AGENCY = start("saga-agency", HOME_PORT);

    @AutoClose
    private static final ConfigurableApplicationContext HOTELS = start("saga-hotels", AWAY_PORT);

    private final String trip = UUID.randomUUID().toString();
    private final Agency agency = AGENCY.getBean(Agency.class);
    private final Agency otherAgency = HOTELS.getBean(Agency.class);
    private final GlobalTransactionTemplate global = AGENCY.getBean(GlobalTransactionTemplate.class);
    private final RestClient coordinator =
            UnseenClient.builder().baseUrl(SharedServers.shared().coordinator()).build();

    private static Database database() {
        Database database = SharedServers.shared().createDatabase("sagas");
        SharedServers.execute(database, Bookings.SCHEMA);
        return database;
    }

    private static ConfigurableApplicationContext start(String name, int port) {
        Map<String, String> settings = TripService.settings(name, DATABASE, port);
        settings.put("concordat.recovery.interval", "200ms");
        settings.put("concordat.one-phase-commit", "true");
        return Applications.start(settings, TripService.class, Agency.class);
    }

    @AfterEach
    void repairHandlers() {
        Bookings.FAILURES.clear();
    }

    @Test
    void commitConfirmsEveryStepAndCommitsThePreparedBranches() {
        agency.begin(trip, "a write, " + AWAY + "b write");

        assertThat(journalWhen("committed"))
                .containsExactlyInAnyOrder("try a", "try b", "write", "write", "confirm a", "confirm b");
    }

    @Test
    void abortRollsBackAndThenCancelsLastFirst() {
        assertThatThrownBy(() -> agency.begin(trip, "a write, " + AWAY + "b write " + HOME + "c, d charge"))
                .hasMessage("planned");

        assertCancelled("charge", "d", "c", "b", "a");
    }

    @Test
    @Tag("slow")
    void checkedExceptionAbortsABegunSaga() {
        assertThatThrownBy(() -> agency.beginAndDecline(trip, "a write")).isInstanceOf(IOException.class);

        assertCancelled("a");
    }

    @Test
    @Tag("slow")
    void checkedExceptionAbortsAResumedSaga() {
        String id = agency.begin(trip, "a, suspend");

        assertThatThrownBy(() -> agency.resumeAndDecline(trip, id, "b")).isInstanceOf(IOException.class);

        assertCancelled("b", "a");
    }

    @Test
    void checkedExceptionOfAJoiningSagaMethodAbortsAlthoughItIsCaught() {
        assertThatThrownBy(() ->
                        global.execute(SAGA, saga -> assertThatThrownBy(() -> agency.beginAndDecline(trip, "a"))))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertCancelled("a");
    }

    @Test
    @Tag("slow")
    void checkedExceptionAbortsASagaWithAKeyAndFreesTheKey() {
        GlobalTransactionOptions keyed = SAGA.withName("decline").withIdempotencyKey(trip);
        assertThatThrownBy(() -> global.execute(keyed, saga -> {
                    throw new IOException(run("a"));
                }))
                .isInstanceOf(IOException.class);
        assertCancelled("a");

        String repeated = global.execute(keyed, saga -> "ran again");

        assertThat(repeated).isEqualTo("ran again");
    }

    @Test
    void checkedExceptionAfterSuspendSuspendsAndOneInNoRollbackForCommits() {
        assertThatThrownBy(() -> agency.beginAndDecline(trip, "a, suspend")).isInstanceOf(IOException.class);
        GlobalTransactionOptions lenient = GlobalTransactionOptions.DEFAULTS
                .withRollbackRules(List.of(), List.of(IOException.class))
                .withResume(TransactionId.parse(id()));

        assertThatThrownBy(() -> global.execute(lenient, saga -> {
                    throw new IOException(run("b"));
                }))
                .isInstanceOf(IOException.class);

        assertThat(journalWhen("committed")).containsExactlyInAnyOrder("try a", "try b", "confirm a", "confirm b");
    }

    @Test
    void joiningMethodCannotSuspendASagaThatExpiresBeforeItsTimeout() {
        assertThatThrownBy(() -> global.execute(SAGA, saga -> agency.beginLong(trip, "a, suspend")))
                .hasMessageContaining("Raise the timeout where the saga begins");

        assertCancelled("a");
    }

    @Test
    @Tag("slow")
    void joiningMethodSuspendsASagaWithItsOwnTimeoutAndALongerOneMayOnlyJoin() {
        String id = global.execute(SAGA.withTimeout(Duration.ofSeconds(45)), saga -> {
            agency.beginLong(trip, "a");
            return agency.begin(trip, "suspend");
        });
        agency.resume(trip, id, "read");

        assertThat(journalWhen("committed")).containsExactly("try a", "confirm a");
    }

    @Test
    @Tag("slow")
    void callThatFailsAfterAStepKeepsItsErrorAndAbortsTheSaga() {
        assertAbortsAfterFailedCall(saga -> assertThatThrownBy(() -> run("a " + AWAY + "b c " + HOME + "d fail"))
                .hasMessageContaining("500"));

        assertCancelled("d", "c", "b", "a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "catch @away b fail ; read",
                "catch ~away b ; read",
                "@away catch @home b fail ; read",
                "catch @away ~home b ; read"
            })
    @Tag("slow")
    void caughtFailureOrLostResponseAfterAStepAbortsTheSaga(String script) {
        assertAbortsAfterFailedCall(saga -> run("a " + withPorts(script)));

        assertCancelled("b", "a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"@away write fail", "@away lock sold-out", "~away read", "@away ~home read"})
    @Tag("slow")
    void callThatFailsWithoutAStepCanBeRetried(String script) {
        global.execute(TOLERANT, saga -> run("catch " + withPorts(script) + " ; " + AWAY + "a"));

        assertThat(journalWhen("committed")).containsExactly("try a", "confirm a");
    }

    private void assertAbortsAfterFailedCall(GlobalTransactionCallback<Object, RuntimeException> work) {
        assertThatThrownBy(() -> global.execute(TOLERANT, work))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        aborted -> assertThat(aborted.reason()).isEqualTo("failed-call"));
    }

    private static String withPorts(String script) {
        return script.replace("away", "" + AWAY_PORT).replace("home", "" + HOME_PORT);
    }

    /** The row is that of a step whose resolution the service did not see while the coordinators still knew the saga. */
    @Test
    @Tag("slow")
    void openStepOfAForgottenSagaIsClosedWithoutItsHandler() {
        String id = agency.begin(trip, "a, suspend");
        String forgotten = TransactionId.of(
                        1_600_000_000_000L,
                        trip.substring(0, TransactionId.RANDOM_BYTES).getBytes(US_ASCII))
                .value();
        SharedServers.execute(
                DATABASE,
                "insert into concordat_tcc (transaction_id, branch, participant, coordinator, name, state, arguments, timeout_ms)"
                        + " select '" + forgotten + "', branch, participant, coordinator, name, state, arguments, 1"
                        + " from concordat_tcc where transaction_id = '" + id + "'");

        await().atMost(ServiceProcess.LIMIT)
                .until(() -> SharedServers.query(
                                DATABASE, "select state from concordat_tcc where transaction_id = '" + forgotten + "'")
                        .contains("cancelled"));

        assertThat(journal()).containsExactly("try a");
        agency.resume(trip, id, "read");
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_RETURN", "ON_REQUEST"})
    @Tag("slow")
    void abortWithoutTheInitiatorKeepsTheOrderAndRejectsLaterSteps(Prepare prepare) {
        assertThatThrownBy(() -> global.execute(SAGA.withPrepare(prepare), saga -> {
                    run("a " + AWAY + "write b");
                    post("abort", Map.of());
                    assertCancelled("b", "a");
                    return run("c");
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("could not be enlisted");

        assertThat(journal()).doesNotContain("try c");
    }

    @Test
    @Tag("slow")
    void failingCancelHoldsBackEarlierStepsAndTheLocks() {
        Bookings.FAILURES.put("b", new IllegalStateException("the hotel is offline"));
        assertThatThrownBy(() -> agency.begin(trip, "lock a, " + AWAY + "b, c fail"))
                .hasMessageContaining("planned");

        awaitBranch(branch ->
                branch.path("attempts").asInt() > 3 && branch.toString().contains("the hotel is offline"));
        assertThat(journal()).endsWith("try c", "cancel c after 0");
        assertThatThrownBy(() -> global.execute(SAGA.withLocks(trip).withLockWait(Duration.ZERO), saga -> true))
                .isInstanceOf(CannotAcquireLockException.class);

        Bookings.FAILURES.clear();
        assertCancelled("c", "b", "a");
    }

    @Test
    @Tag("slow")
    void hazardStopsTheChainUntilARetry() {
        stopAtHazard();

        post("retry", Map.of());

        assertCancelled("c", "b", "a");
    }

    @Test
    @Tag("slow")
    void resolvedStepIsClosedWithoutItsHandler() {
        post("branches/" + stopAtHazard() + "/resolve", Map.of("outcome", "aborted", "reason", "refunded manually"));

        await().atMost(ServiceProcess.LIMIT)
                .until(() -> SharedServers.query(
                                DATABASE,
                                "select 1 from concordat_tcc where state = 'tried' and transaction_id = '" + id() + "'")
                        .isEmpty());
        assertCancelled("c", "a");
    }

    private String stopAtHazard() {
        Bookings.FAILURES.put("b", new CannotCancelException("the guest has checked in"));
        assertThatThrownBy(() -> agency.begin(trip, "a, " + AWAY + "b, c fail")).hasMessageContaining("planned");
        JsonNode step = awaitBranch(branch -> branch.path("state").asString().equals("hazard"));
        assertThat(step.toString()).contains("the guest has checked in");
        assertThat(journal()).endsWith("try c", "cancel c after 0");
        Bookings.FAILURES.clear();
        return step.path("branch").asString();
    }

    @Test
    @Tag("slow")
    void suspendedSagaCommitsElsewhereWithTheStepsOfAllRequests() {
        String id = agency.beginLong(trip, "a read " + AWAY + "b read, suspend");
        otherAgency.resume(trip, id, "c " + HOME + "d, suspend");
        assertThat(journalWhen("active")).hasSize(4);

        agency.resume(trip, id, "read");

        assertThat(journalWhen("committed"))
                .contains("confirm a", "confirm b", "confirm c", "confirm d")
                .hasSize(8);
        assertNotResumed(id, State.COMMITTED);
    }

    @Test
    @Tag("slow")
    void resumedRequestThatFailsCancelsTheStepsOfAllRequests() {
        String id = agency.begin(trip, "a write " + AWAY + "b, suspend");

        assertThatThrownBy(() -> otherAgency.resume(trip, id, "c, suspend, fail"))
                .hasMessageContaining("planned");

        assertCancelled("c", "b", "a");
        assertThatThrownBy(() -> agency.resume(trip, id, "d")).isInstanceOf(GlobalTransactionAbortedException.class);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    @Tag("slow")
    void commitLogsTheBranchesOfAllRequestsForARestore(CapturedOutput output) {
        String id = global.execute(SAGA, saga -> {
            assertThatThrownBy(() -> run(AWAY + "sold-out")).hasMessageContaining("500");
            return agency.begin(trip, "b, suspend");
        });

        global.execute(
                SAGA.withResume(TransactionId.parse(id)),
                saga -> assertThatThrownBy(() -> run("c " + AWAY + "sold-out")).hasMessageContaining("500"));

        assertThat(output.getAll())
                .containsOnlyOnce(id + ", listed=")
                .contains(id + ", listed=[2.0s.0tcc, t1.1.0s.0tcc]");
        assertThat(journalWhen("committed")).containsExactlyInAnyOrder("try b", "try c", "confirm b", "confirm c");
    }

    @Test
    @Tag("slow")
    void runningSagaCannotBeResumed() {
        global.execute(SAGA, saga -> {
            String id = agency.begin(trip, "a");
            GlobalTransactionContext.outside(() -> assertNotResumed(id, State.RUNNING))
                    .run();
            return true;
        });

        assertThat(journalWhen("committed")).containsExactly("try a", "confirm a");
    }

    @Test
    @Tag("slow")
    void onlyOneOfManyConcurrentRequestsResumes() {
        String id = agency.begin(trip, "a write, suspend");

        try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
            IntStream.range(0, 8).forEach(i -> {
                var unused = threads.submit(() -> agency.resume(trip, id, "b"));
            });
        }

        assertThat(journalWhen("committed"))
                .containsExactlyInAnyOrder("try a", "write", "try b", "confirm a", "confirm b");
    }

    @Test
    void writeAfterTheAbortIsNeverPrepared() {
        assertThatThrownBy(() -> global.execute(SAGA, saga -> {
                    run("a");
                    post("abort", Map.of());
                    return run("write");
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("could not join the saga");

        assertCancelled("a");
    }

    @Test
    @Tag("slow")
    void longSagaCannotBeSuspendedWithAPlainWrite() {
        assertThatThrownBy(() -> agency.beginLong(trip, "a " + AWAY + "write, suspend"))
                .hasMessageContainingAll("is not a step", "max-lifetime");

        assertCancelled("a");
    }

    @Test
    @Tag("slow")
    void sagaAbortsAlthoughItsBranchListExceedsTheLimit() {
        assertThatThrownBy(() -> global.execute(SAGA, saga -> {
                    IntStream.range(0, 62)
                            .forEach(i -> post(
                                    Objects.requireNonNull(saga).id().value(),
                                    "branches",
                                    Map.of("branch", "x" + i, "participant", "saga-agency", "vote", "read-only")));
                    return run("a write");
                }))
                .hasMessageContaining("64");

        assertCancelled("a");
    }

    @Test
    @Tag("slow")
    void stepBeyondTheBranchLimitDoesNotRun() {
        assertThatThrownBy(() -> global.execute(SAGA, saga -> run("a ".repeat(64) + "b")))
                .hasMessageContaining("64");

        assertCancelled(Collections.nCopies(64, "a").toArray(String[]::new));
    }

    @Test
    @Tag("campaign")
    void sagaAtTheBranchLimitIsSuspendedAndResumed() {
        String id = agency.beginLong(trip, "a, ".repeat(64) + "suspend");

        agency.resume(trip, id, "suspend");
        assertThatThrownBy(() -> agency.resume(trip, id, "fail")).hasMessageContaining("planned");

        assertCancelled(Collections.nCopies(64, "a").toArray(String[]::new));
    }

    @Test
    @Tag("slow")
    void idempotencyKeysRunEachRequestOfALongSagaOnce() {
        GlobalTransactionOptions begin = SAGA.withTimeout(Duration.ofDays(30)).withIdempotencyKey(trip);
        for (int i = 0; i < 2; i++) {
            String id = global.execute(begin, saga -> agency.begin(trip, "a, suspend"));
            global.execute(resume(id).withIdempotencyKey(id), saga -> run(AWAY + "b"));
        }

        assertThat(journalWhen("committed")).containsExactlyInAnyOrder("try a", "try b", "confirm a", "confirm b");
    }

    @Test
    @Tag("slow")
    void resumingCancelsARunningTurnOnlyIfItHasTimedOut() {
        String id = agency.beginLong(trip, "a, suspend");
        GlobalTransactionOptions brief = resume(id).withTimeout(Duration.ofMillis(1));
        global.execute(brief, saga -> agency.begin(trip, "suspend"));
        global.execute(resume(id), saga -> {
            GlobalTransactionContext.outside(() -> assertNotResumed(id, State.RUNNING))
                    .run();
            return agency.begin(trip, "suspend");
        });
        Runnable retry = () -> otherAgency.resume(trip, id, "c");

        assertThatThrownBy(() -> global.execute(brief, saga -> {
                    run("b");
                    GlobalTransactionContext.outside(retry).run();
                    return true;
                }))
                .hasMessageContaining("aborted (turn-cancelled)");
        assertThat(journalWhen("committed"))
                .containsExactlyInAnyOrder("try a", "try b", "cancel b after 0", "try c", "confirm a", "confirm c");
    }

    @Test
    @Tag("slow")
    void initiatorWithoutADatabaseSuspendsAndResumes() {
        Map<String, String> settings = Applications.settings("saga-orchestrator", null);
        settings.put("concordat.propagation.hosts", "127.0.0.1");
        try (ConfigurableApplicationContext orchestrator = Applications.start(settings)) {
            GlobalTransactionTemplate template = orchestrator.getBean(GlobalTransactionTemplate.class);
            String id = template.execute(SAGA, saga -> agency.begin(trip, AWAY + "a, suspend"));
            template.execute(resume(id), saga -> run(AWAY + "b"));
        }

        assertThat(journalWhen("committed")).containsExactlyInAnyOrder("try a", "try b", "confirm a", "confirm b");
    }

    @Test
    void busyLockLeavesTheSagaSuspended() {
        GlobalTransactionOptions locking =
                resume(agency.beginLong(trip, "a, suspend")).withLocks(trip);
        String holder = agency.beginLong(trip, "lock, suspend");

        assertThatThrownBy(() -> global.execute(locking.withLockWait(Duration.ZERO), saga -> run("b")))
                .isInstanceOf(CannotAcquireLockException.class);
        agency.resume(trip, holder, "read");
        global.execute(locking, saga -> run("c"));

        assertThat(journalWhen("committed")).containsExactlyInAnyOrder("try a", "try c", "confirm a", "confirm c");
    }

    @Test
    @Tag("slow")
    void nestedAndParallelStepsAreCancelledOneAtATime() {
        assertThatThrownBy(() -> global.execute(SAGA, saga -> {
                    run("bundle");
                    Stream.of("p", AWAY + "p", "p", AWAY + "p")
                            .<Runnable>map(script -> () -> run(script))
                            .map(step -> CompletableFuture.runAsync(GlobalTransactionContext.wrap(step)))
                            .toList()
                            .forEach(CompletableFuture::join);
                    return run("z fail");
                }))
                .hasMessageContaining("planned");

        assertCancelled("z", "p", "p", "p", "p", "inner", "outer");
    }

    @Test
    @Tag("slow")
    void conversationContinuesAfterASuspension() {
        String script = "a " + AWAY + "write";
        String id =
                global.execute(SAGA.withPrepare(Prepare.ON_REQUEST), saga -> agency.begin(trip, script + ", suspend"));
        global.execute(resume(id).withPrepare(Prepare.ON_REQUEST), saga -> run(script));

        assertThat(journalWhen("committed")).filteredOn("write"::equals).hasSize(2);
    }

    @Test
    @Tag("slow")
    void soleWriteOfASuspendedSagaDoesNotCommitInOnePhase() {
        String id = global.execute(SAGA.withPrepare(Prepare.ON_REQUEST), saga -> agency.begin(trip, "write, suspend"));

        assertThatThrownBy(() -> agency.resume(trip, id, "a fail")).hasMessageContaining("planned");

        assertCancelled("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void proxyThatDropsTheHeaderOrItsSagaParametersAbortsTheSaga(boolean wholeHeader) {
        ClientHttpRequestInterceptor proxy = (request, body, next) -> {
            String header = Objects.requireNonNull(request.getHeaders().remove(TransactionHeader.NAME))
                    .getFirst();
            if (!wholeHeader) {
                request.getHeaders()
                        .set(
                                TransactionHeader.NAME,
                                TransactionHeader.parse(header).withSaga(false).format());
            }
            return next.execute(request, body);
        };
        // The proxy is below the client, because the starter restores a header that the client's interceptors change.
        RestClient proxied = RestClient.builder()
                .requestFactory(
                        new InterceptingClientHttpRequestFactory(new SimpleClientHttpRequestFactory(), List.of(proxy)))
                .requestInterceptor(AGENCY.getBean(BranchPropagationInterceptor.class))
                .build();

        assertThatThrownBy(() -> global.execute(SAGA.withTimeout(Duration.ofDays(1)), saga -> {
                    run("a");
                    return proxied.post()
                            .uri("http://127.0.0.1:" + AWAY_PORT + "/run/" + trip)
                            .body(wholeHeader ? "read" : "b")
                            .retrieve()
                            .toBodilessEntity();
                }))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        aborted -> assertThat(aborted.reason())
                                .isEqualTo(wholeHeader ? "no-participant" : "saga-unsupported"));

        await().atMost(ServiceProcess.LIMIT)
                .untilAsserted(() -> assertThat(journal())
                        .filteredOn(entry -> entry.startsWith("cancel"))
                        .hasSize(wholeHeader ? 1 : 2));
    }

    @Test
    @Tag("campaign")
    void sagaOfAFurtherClusterOutlivesAPurgeARestartAndDraining(@TempDir Path data) throws IOException {
        try (ProcessReaper reaper = ProcessReaper.start(data)) {
            JavaProcess other = SingleNodeCluster.start("b", data, reaper);
            other.awaitReady();
            Map<String, String> settings = TripService.settings("saga-sharded", DATABASE, Ports.free());
            settings.put("concordat.coordinator.clusters.b.urls", other.url().toString());
            settings.put("concordat.coordinator.draining", "true");
            TransactionId anyId = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);
            String id;
            try (ConfigurableApplicationContext first = Applications.start(settings, TripService.class, Agency.class)) {
                await().atMost(ServiceProcess.LIMIT)
                        .until(() ->
                                first.getBean(Clusters.class).choose(anyId).id().equals("b"));
                id = first.getBean(GlobalTransactionTemplate.class)
                        .execute(
                                SAGA.withIdempotencyKey(trip),
                                saga -> first.getBean(Agency.class).begin(trip, "a b, suspend"));
                first.getBean(TccRuntime.class).purge(Duration.ZERO);
            }
            assertNotResumed(id, State.NOT_FOUND);
            settings.remove("concordat.coordinator.draining");
            settings.put("concordat.coordinator.clusters.b.draining", "true");
            try (ConfigurableApplicationContext second =
                    Applications.start(settings, TripService.class, Agency.class)) {
                assertThatThrownBy(() -> second.getBean(Agency.class).resume(trip, id, "c write fail"))
                        .hasMessageContaining("planned");
                await().atMost(ServiceProcess.LIMIT)
                        .untilAsserted(() -> assertThat(journal())
                                .endsWith("cancel c after 0", "cancel b after 1", "cancel a after 2"));
            }
        }
    }

    @Test
    void misuseFailsBeforeAnyStep() {
        assertThatThrownBy(() -> global.execute(plain -> agency.begin(trip, "a")))
                .hasMessageContaining("cannot join");
        assertThatThrownBy(() ->
                        global.execute(plain -> Objects.requireNonNull(plain).suspend()))
                .hasMessageContaining("Only a saga");
        assertThatThrownBy(() -> global.execute(SAGA.withSnapshot("saga-hotels"), saga -> run("a")))
                .hasMessageContaining("cannot be a saga");
        assertThatThrownBy(() -> global.execute(SAGA.withTimeout(Duration.ofDays(31)), saga -> run("a")))
                .hasMessageContaining("max-saga-lifetime");
        assertThatThrownBy(() -> agency.resume(trip, "42", "a")).hasMessageContaining("The saga id of Agency.resume");
        assertNotResumed(
                global.execute(plain -> Objects.requireNonNull(plain).id().value()), State.NOT_FOUND);

        assertThat(journal()).isEmpty();
    }

    @Test
    @Tag("slow")
    void grpcCallThatFailsAfterItsStepsAbortsTheSagaInOrder() throws IOException {
        MethodDescriptor<String, String> method = TextMethods.of(MethodDescriptor.MethodType.UNARY, "Trips/Run");
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder("Trips")
                        .addMethod(method, ServerCalls.asyncUnaryCall((script, response) -> {
                            response.onNext(HOTELS.getBean(TripService.class).run(trip, script));
                            response.onCompleted();
                        }))
                        .build())
                .intercept(HOTELS.getBean(GrpcServerPropagation.class))
                .build()
                .start();
        ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .intercept(AGENCY.getBean(GrpcClientPropagation.class))
                .build();
        try {
            assertAbortsAfterFailedCall(saga -> {
                ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, "a " + HOME + "b");
                return assertThatThrownBy(
                                () -> ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, "c d fail"))
                        .hasMessageContaining("UNKNOWN");
            });
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }

        assertCancelled("d", "c", "b", "a");
    }

    private static GlobalTransactionOptions resume(String id) {
        return GlobalTransactionOptions.DEFAULTS.withResume(TransactionId.parse(id));
    }

    private String run(String script) {
        return AGENCY.getBean(TripService.class).run(trip, script);
    }

    private void assertNotResumed(String id, State state) {
        assertThatThrownBy(() -> otherAgency.resume(trip, id, "late"))
                .isInstanceOfSatisfying(
                        SagaNotSuspendedException.class,
                        refused -> assertThat(refused.state()).isEqualTo(state));
    }

    private void assertCancelled(String... items) {
        assertThat(journalWhen("aborted"))
                .filteredOn(entry -> !entry.startsWith("try"))
                .containsExactlyElementsOf(IntStream.range(0, items.length)
                        .mapToObj(i -> "cancel " + items[i] + " after " + i)
                        .toList());
    }

    private List<String> journalWhen(String status) {
        String id = id();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(SharedServers.shared().status(id)).contains(status));
        return journal();
    }

    private List<String> journal() {
        return SharedServers.query(DATABASE, "select entry from journal where trip = '" + trip + "' order by id");
    }

    private String id() {
        return SharedServers.query(DATABASE, "select max(saga) from journal where trip = '" + trip + "'")
                .getFirst();
    }

    private JsonNode awaitBranch(Predicate<JsonNode> condition) {
        String path = "/v1/transactions/" + id();
        return await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> Objects.requireNonNull(
                                        coordinator.get().uri(path).retrieve().body(JsonNode.class))
                                .path("branches")
                                .valueStream()
                                .filter(condition)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void post(String action, Map<String, String> body) {
        post(id(), action, body);
    }

    private void post(String saga, String action, Map<String, String> body) {
        coordinator
                .post()
                .uri("/v1/transactions/" + saga + "/" + action)
                .contentType(MediaType.APPLICATION_JSON)
                .body(body)
                .retrieve()
                .toBodilessEntity();
    }
}
