package dev.concordat.verification.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.feature.tcc.TccRuntime;
import dev.concordat.participant.internal.jdbc.purge.Purge;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.probe.UnseenClient;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests TCC branches in a running service with a real coordinator. Each subclass supplies a database product. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TccCases {

    private final JdbcTemplate admin;
    final ConfigurableApplicationContext service;
    final Seats seats;
    private final GlobalTransactionTemplate global;
    private final MeterRegistry meters = new SimpleMeterRegistry();
    String item = "";

    TccCases(Database database, String participant, Map<String, String> extra) {
        this.admin =
                new JdbcTemplate(new DriverManagerDataSource(database.url(), database.user(), database.password()));
        SharedServers.execute(database, Seats.SCHEMA);
        Map<String, String> settings = Applications.settings(participant, database);
        settings.put("concordat.recovery.interval", "100ms");
        settings.put("concordat.recovery.grace", "300ms");
        settings.putAll(extra);
        this.service = Applications.start(settings, Seats.class);
        this.seats = service.getBean(Seats.class);
        this.global = service.getBean(GlobalTransactionTemplate.class);
        service.getBean("concordatTccMeters", MeterBinder.class).bindTo(meters);
    }

    @BeforeEach
    void newItem() {
        item = UUID.randomUUID().toString();
    }

    @AfterAll
    void stop() {
        service.close();
    }

    @Test
    void tryCommitsImmediatelyAndConfirmFollowsTheCommit() {
        global.execute(transaction -> {
            seats.reserveSeat(item, 7);
            assertThat(effects()).containsExactly("try 7");
            assertThat(seats.outside()).doesNotContain(item + " after commit");
            return true;
        });

        awaitEffects("confirm 7", "try 7");
        eventually().until(() -> seats.outside().contains(item + " after commit"));
    }

    @Test
    void longSagaIsResumedAndCancelledLastFirst() throws InterruptedException {
        GlobalTransactionOptions options =
                GlobalTransactionOptions.DEFAULTS.withSaga().withTimeout(Duration.ofDays(30));
        TransactionTemplate readOnly = new TransactionTemplate(service.getBean(PlatformTransactionManager.class));
        readOnly.setReadOnly(true);
        TransactionId id = global.execute(options, saga -> {
            service.getBean(JdbcTemplate.class).queryForList("select 1 from effect");
            readOnly.executeWithoutResult(status -> seats.count(item));
            seats.reserveSeat(item, 0);
            seats.charge(item, Duration.ZERO);
            return Objects.requireNonNull(saga).suspend();
        });

        assertThatThrownBy(() -> global.execute(options.withResume(id), saga -> {
                    seats.charge(item, Duration.ZERO);
                    seats.write(item);
                    return Objects.requireNonNull(saga).suspend();
                }))
                .hasStackTraceContaining("is not a step");

        awaitEffects("cancel 0 R0 1970-01-01T00:00:00Z", "charge", "charge", "try 0", "void receipt", "void receipt");
        assertThat(seats.outside())
                .filteredOn(effect -> effect.startsWith(item + " void"))
                .first()
                .asString()
                .contains(":t1.");
    }

    @Test
    void cancelGetsTheStoredArgumentsAndResult() {
        aborting(() -> {
            seats.debit(item, List.of(seats.reserveSeat(item, 7)));
        });

        awaitEffects("cancel 7 R7 1970-01-01T00:00:00Z", "debit", "refund R7", "try 7");
        assertThat(seats.outside()).doesNotContain(item + " after commit");
    }

    @Test
    void commitsAndAbortsTogetherWithAPreparedBranchThatSurroundsIt() {
        TransactionTemplate local = service.getBean(TransactionTemplate.class);
        Runnable both = () -> local.executeWithoutResult(status -> {
            seats.write(item);
            seats.reserveSeat(item, 1);
        });

        aborting(both::run);
        awaitEffects("cancel 1 R1 1970-01-01T00:00:00Z", "try 1");
        newItem();
        committing(both::run);

        awaitEffects("confirm 1", "try 1", "write");
    }

    @Test
    void checkedExceptionRollsTheTryBackAndAbortsEvenIfCaught() {
        assertThatThrownBy(() -> committing(() ->
                        assertThatThrownBy(() -> seats.debit(item, List.of())).isInstanceOf(IOException.class)))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("the TCC branch 'debit'");

        assertThat(effects()).isEmpty();
    }

    @Test
    void caughtSqlErrorNeverYieldsAVoteWithoutARecord() {
        try {
            committing(() -> seats.swallowError(item));
            assertThat(effects()).containsExactly("careless");
        } catch (DataAccessException rolledBack) {
            assertThat(effects()).isEmpty();
        }
    }

    @Test
    void rejectsArgumentsThatCannotBeReadBackBeforeTheTryRuns() {
        assertThatThrownBy(() -> committing(() -> seats.unreadable(() -> seats.write(item))))
                .hasMessageContaining("argument 1 of the TCC branch 'unreadable' cannot be stored");

        assertThat(effects()).isEmpty();
    }

    @Test
    void externalTryIsConfirmedWithItsResult() {
        committing(() -> seats.charge(item, Duration.ZERO));

        awaitEffects("capture receipt", "charge");
    }

    @Test
    void retryOfAnExternalTryKeepsItsKeyAndIsNotCancelled() {
        admin.update("insert into fault values (?)", item + " charge");
        RetryTemplate retries = new RetryTemplate(
                RetryPolicy.builder().maxRetries(1).delay(Duration.ZERO).build());

        TransactionId id = committing(() -> retries.execute(() -> {
            try {
                return seats.charge(item, Duration.ZERO);
            } finally {
                admin.update("delete from fault");
            }
        }));

        awaitEffects("capture receipt", "charge");
        assertThat(keysOf("charge")).containsExactly(id + ":1.0tcc", id + ":1.0tcc");
        assertThat(statesOf(id)).containsExactly("confirmed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void abortCancelsTheAttemptsOfAnExternalTryOnce(boolean saga) {
        admin.update("insert into fault values (?)", item + " charge");

        assertThatThrownBy(() -> global.execute(options(saga), transaction -> {
                    assertThatThrownBy(() -> seats.charge(item, Duration.ZERO)).hasMessageContaining("planned");
                    return seats.charge(item, Duration.ZERO);
                }))
                .hasMessageContaining("planned");

        awaitEffects("void null");
        assertThat(keysOf("charge")).hasSize(2).containsOnly(keysOf("void").getFirst());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void secondExternalTryReplacesOneThatFailed(boolean saga) throws InterruptedException {
        admin.update("insert into fault values (?)", item + " charge");

        TransactionId id = global.execute(options(saga), transaction -> {
            assertThatThrownBy(() -> seats.charge(item, Duration.ZERO)).hasMessageContaining("planned");
            admin.update("delete from fault");
            seats.charge(item, Duration.ofMillis(1));
            return Objects.requireNonNull(transaction).id();
        });

        awaitEffects("capture receipt", "charge", "void null");
        assertThat(keysOf("charge")).doesNotHaveDuplicates();
        assertThat(keysOf("void")).containsExactly(keysOf("charge").getFirst());
        assertThat(UnseenClient.builder()
                        .baseUrl(SharedServers.shared().coordinator())
                        .build()
                        .get()
                        .uri("/v1/transactions/" + id + "/unlisted")
                        .retrieve()
                        .body(String.class))
                .doesNotContain("0tcc");
    }

    @Test
    void caughtFailureOfTheLastExternalTryAborts() {
        admin.update("insert into fault values (?)", item + " charge");

        assertThatThrownBy(() -> committing(() -> assertThatThrownBy(() -> seats.charge(item, Duration.ZERO))))
                .hasMessageContainingAll("the TCC branch 'charge' failed", "@ToleratesRollback")
                .hasMessageNotContaining("local transaction");

        awaitEffects("void null");
    }

    private static GlobalTransactionOptions options(boolean saga) {
        return saga ? GlobalTransactionOptions.DEFAULTS.withSaga() : GlobalTransactionOptions.DEFAULTS;
    }

    private List<String> keysOf(String action) {
        String prefix = item + " " + action + " ";
        return seats.outside().stream()
                .filter(call -> call.startsWith(prefix))
                .map(call -> call.substring(prefix.length()))
                .toList();
    }

    private List<String> statesOf(TransactionId id) {
        return admin.query(
                "select state from concordat_tcc where transaction_id = ?",
                (row, number) -> row.getString(1),
                id.value());
    }

    @Test
    void cancelWaitsForAnExternalTryThatIsRunning() throws Exception {
        BranchKey branch = newBranch();
        Future<?> call =
                CompletableFuture.runAsync(() -> asCall(branch, () -> seats.charge(item, Duration.ofMillis(500))));
        eventually().until(() -> seats.outside().contains(item + " charging"));

        eventually().until(() -> order(Order.ABORT, branch).equals("done"));

        call.get();
        assertThat(effects()).containsExactly("charge", "void receipt");
    }

    @Test
    void rejectsATryWhoseRequestTheCallerHasAborted() {
        BranchKey branch = newBranch();
        assertThat(order(Order.ABORT, branch.withBranch(new BranchId("1")))).isEqualTo("done");

        assertThatThrownBy(() -> asCall(branch, () -> seats.reserveSeat(item, 1)))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("late or a duplicate");
        assertThat(effects()).isEmpty();
    }

    @Test
    void cancelWithoutATryRunsNoHandlerAndRejectsTheLateTry() {
        BranchKey branch = newBranch();
        assertThat(order(Order.ABORT, branch)).isEqualTo("done");

        assertThatThrownBy(() -> asCall(branch, () -> seats.charge(item, Duration.ZERO)))
                .isInstanceOf(BranchRefusedException.class);
        assertThat(effects()).isEmpty();
        assertThat(seats.outside()).noneMatch(effect -> effect.startsWith(item));
        assertThat(order(Order.COMMIT, branch)).isEqualTo("hazard");
    }

    @Test
    void failingHandlerIsVisibleAndTakesEffectOnceWhenItRecovers() throws IOException {
        admin.update("insert into fault values (?)", item + " confirm 3");
        String error = "confirm of 'reserve-seat' failed: java.lang.IllegalStateException: planned fault in confirm 3";

        TransactionId id = committing(() -> seats.reserveSeat(item, 3));

        eventually()
                .untilAsserted(() ->
                        assertThat(Applications.get("/v1/transactions/" + id)).contains(error));
        assertThat(Applications.command("status")).contains("reserve-seat", "planned fault");
        assertThat(admin.queryForList(
                        "select last_error from concordat_tcc where transaction_id = ?", String.class, id.value()))
                .containsExactly(error);
        eventually().until(() -> meters.get("concordat.tcc.failing").gauge().value() == 1);
        assertThat(meters.get("concordat.tcc.handler.failures")
                        .tags("name", "reserve-seat", "handler", "confirm")
                        .counter()
                        .count())
                .isPositive();
        assertThat(effects()).containsExactly("try 3");

        admin.update("delete from fault");

        awaitEffects("confirm 3", "try 3");
        eventually().until(() -> meters.get("concordat.tcc.failing").gauge().value() == 0);
    }

    @Test
    void closedRecordHasAFenceRowAndIsPurgedAfterIt() {
        TransactionId id = committing(() -> seats.debit(item, List.of(new Seats.Reservation("R", Instant.EPOCH))));
        String of = " where transaction_id = '" + id + "'";
        eventually()
                .untilAsserted(
                        () -> assertThat(admin.queryForList("select kind from concordat_fence" + of, String.class))
                                .containsExactly("work"));
        TccRuntime runtime = service.getBean(TccRuntime.class);

        runtime.purge(Duration.ZERO);
        assertThat(admin.queryForList("select state from concordat_tcc" + of + " and arguments is null", String.class))
                .containsExactly("confirmed");
        admin.update("delete from concordat_fence" + of);
        runtime.purge(Duration.ZERO);

        assertThat(admin.queryForList("select state from concordat_tcc" + of)).isEmpty();
    }

    /** A new purge at each tick would fill the heap, and read the table from its start every time. */
    @Test
    void backgroundPurgeIsCreatedOnce() {
        TccRuntime runtime = service.getBean(TccRuntime.class);

        eventually().during(Purge.TICK.multipliedBy(5)).until(runtime::purges, purges -> purges.size() == 1);
    }

    @Test
    void branchWithoutAConfirmHandlerIsNeverConfirmedAfterItsCancel() {
        BranchKey confirmed = newBranch();
        BranchKey cancelled = newBranch();
        for (BranchKey branch : List.of(confirmed, cancelled)) {
            asCall(branch, () -> seats.debit(item, List.of(new Seats.Reservation("R", Instant.EPOCH))));
        }

        assertThat(order(Order.COMMIT, confirmed)).isEqualTo("done");
        assertThat(order(Order.COMMIT, confirmed)).isEqualTo("done");
        assertThat(order(Order.ABORT, confirmed)).isEqualTo("retry");
        assertThat(order(Order.ABORT, cancelled)).isEqualTo("done");
        assertThat(order(Order.COMMIT, cancelled)).isEqualTo("hazard");

        assertThat(effects()).containsExactly("debit", "debit", "refund R");
    }

    @Test
    void operatorResolvesARecordWhoseDecisionIsLost() {
        BranchKey branch = newBranch();
        asCall(branch, () -> seats.reserveSeat(item, 4));

        admin.update(
                "update concordat_tcc set resolution = 'confirm' where transaction_id = ?",
                branch.transaction().value());

        awaitEffects("confirm 4", "try 4");
    }

    @Test
    void workOnAnotherConnectionOfATryIsAnOrdinaryBranch() {
        aborting(() -> seats.writeOnAnotherConnection(item));

        awaitEffects("undo");
    }

    @Test
    void tryThatWaitsForItsOwnTransactionEndsAtTheDeadline() {
        admin.update("insert into fault values (?)", item);
        GlobalTransactionOptions brief = GlobalTransactionOptions.DEFAULTS.withTimeout(Duration.ofSeconds(1));

        assertThatThrownBy(() -> global.execute(
                        brief,
                        transaction -> service.getBean(TransactionTemplate.class)
                                .execute(status -> {
                                    service.getBean(JdbcTemplate.class)
                                            .update("update fault set text = text where text = ?", item);
                                    seats.touch(item);
                                    return true;
                                })))
                .isInstanceOfAny(DataAccessException.class, TransactionException.class, BranchRefusedException.class);
        // The deadline ends both the try's wait and the transaction that it waits for. Either can come first.
        if (!effects().isEmpty()) {
            awaitEffects("touch", "undo");
        }
    }

    private interface Work {
        void run() throws Exception;
    }

    private TransactionId committing(Work work) {
        return global.execute(transaction -> {
            run(work);
            return GlobalTransactionContext.current().orElseThrow().id();
        });
    }

    private void aborting(Work work) {
        assertThatThrownBy(() -> committing(() -> {
                    work.run();
                    throw new IllegalStateException("planned abort");
                }))
                .hasMessage("planned abort");
    }

    /** Runs the work as the web filter runs a request with the branch id 1. */
    private static void asCall(BranchKey branch, Work work) {
        BranchRegistry branches = BranchRegistry.ofCall(new BranchId("1"), new ParticipantName("seats"));
        BranchScope.Binding binding = new BranchScope(
                        branch.transaction(),
                        branches,
                        Duration.ofMinutes(5),
                        System::nanoTime,
                        new TransactionRules(true, PrepareMode.ON_REQUEST),
                        OwningCluster.STANDARD)
                .bind();
        try {
            run(work);
        } finally {
            binding.close();
        }
    }

    private static void run(Work work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private String order(Order order, BranchKey branch) {
        return service.getBean(PhaseTwo.class)
                .executeNow(order, branch)
                .result()
                .wireName();
    }

    private static BranchKey newBranch() {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return new BranchKey(TransactionId.of(System.currentTimeMillis(), random), new BranchId("1.0tcc"));
    }

    private List<String> effects() {
        return admin.query(
                "select text from effect where item = ? order by text", (row, number) -> row.getString(1), item);
    }

    void awaitEffects(String... expected) {
        eventually().untilAsserted(() -> assertThat(effects()).containsExactly(expected));
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(40)).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(50));
    }
}
