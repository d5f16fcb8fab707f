package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalDeadlockException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.verification.locks.Ledgers.Service;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.RestClient;

/**
 * Tests cycles through two schemas of one MySQL or MariaDB server, each with two instances and its own driver. Inquiries come
 * later than the lock timeout, so a survivor commits only if the victim's open branches are rolled back without one.
 */
@Tag("mysql")
@Tag("slow")
class MySqlDeadlockIT {

    private static final int POSTGRES = 0;
    private static final int LEFT = 1;
    private static final int RIGHT = 2;
    private static final int OTHER_LEFT = 3;
    private static final int OTHER_RIGHT = 4;

    private static Ledgers ledgers;

    private int account;

    @BeforeAll
    static void start() {
        Service left = onMySql("left", MySqlDriver.MARIADB);
        Service right = onMySql("right", MySqlDriver.MYSQL);
        ledgers = new Ledgers(
                List.of(Ledgers.onPostgres("mixed", 0), left, right, left, right),
                Map.of("concordat.recovery.grace", "100s", "concordat.participant.mysql-deadlock-detection", "true"));
    }

    private static Service onMySql(String name, MySqlDriver driver) {
        MySqlServer server = MySqlServer.shared();
        Database database = server.grantLockViews(server.createDatabase());
        SharedServers.execute(
                database,
                "create table account (id int primary key, balance int)",
                IntStream.range(0, 100)
                        .mapToObj(id -> "(" + id + ", 0)")
                        .collect(Collectors.joining(", ", "insert into account values ", "")));
        return new Service(name, driver.of(database));
    }

    @BeforeEach
    void chooseAccount() {
        account = ledgers.newAccount();
    }

    @AfterAll
    static void stop() {
        ledgers.close();
    }

    private void add(int service) {
        if (service == POSTGRES) {
            ledgers.initiator().add(account);
        } else {
            ledgers.post(service, "/add/" + account);
        }
    }

    private void callPostgresFrom(int service) {
        ledgers.bean(service, RestClient.class)
                .post()
                .uri(ledgers.url(POSTGRES) + "/add/" + account)
                .retrieve()
                .toBodilessEntity();
    }

    private static void assertBalance(int id, int balance, int... services) {
        await().untilAsserted(() -> assertThat(IntStream.of(services).map(service -> ledgers.balance(service, id)))
                .containsOnly(balance));
    }

    /** Runs an older and a younger transaction that each do one step and then wait in another, and returns the younger's failure. */
    private static String deadlock(
            int initiator, Runnable olderHolds, Runnable youngerHolds, Runnable olderWaits, Runnable youngerWaits) {
        Ledger ledger = ledgers.bean(initiator, Ledger.class);
        CompletableFuture<@Nullable Throwable> victim = new CompletableFuture<>();
        CompletableFuture<Boolean> bothHold = new CompletableFuture<>();
        Runnable younger = () -> victim.complete(catchThrowable(() -> ledger.inBoth(() -> {
            youngerHolds.run();
            bothHold.complete(true);
            youngerWaits.run();
        })));
        ledger.inBoth(() -> {
            olderHolds.run();
            ledgers.threads.execute(GlobalTransactionContext.outside(younger));
            CompletableFuture.anyOf(bothHold, victim).join();
            olderWaits.run();
        });
        assertThat(victim.join()).isInstanceOf(GlobalDeadlockException.class);
        return String.valueOf(victim.join());
    }

    private String oppositeOrders(int first, int second) {
        return deadlock(POSTGRES, () -> add(first), () -> add(second), () -> add(second), () -> add(first));
    }

    @ParameterizedTest
    @ValueSource(ints = {LEFT, RIGHT})
    void cycleThroughTwoSchemasNamesTheServicesAndTables(int first) {
        assertThat(oppositeOrders(first, first == LEFT ? RIGHT : LEFT))
                .contains("on account in left", "on account in right");

        assertBalance(account, 1, LEFT, RIGHT);
        assertThat(Applications.get("/v1/deadlocks")).contains("on account in left", "on account in right");
    }

    @Test
    void victimThatWaitsInPostgresReleasesItsRowsInMySql() {
        assertThat(oppositeOrders(POSTGRES, LEFT)).contains("on account in mixed-0", "on account in left");

        assertBalance(account, 1, POSTGRES, LEFT);
    }

    @ParameterizedTest
    @ValueSource(ints = {LEFT, RIGHT})
    void initiatorThatSwallowsTheFailureOfItsQueryStillAbortsAndReleasesItsRowsInPostgres(int initiator) {
        JdbcTemplate jdbc = ledgers.bean(initiator, JdbcTemplate.class);
        Runnable call = () -> callPostgresFrom(initiator);

        String failure = deadlock(
                initiator,
                () -> ledgers.bean(initiator, Ledger.class).add(account),
                call,
                call,
                () -> assertThat(catchThrowable(
                                () -> jdbc.queryForList("select * from account a where id = ? for update", account)))
                        .isInstanceOf(PessimisticLockingFailureException.class));

        assertThat(failure).containsPattern("on account in (left|right)");
        assertBalance(account, 1, POSTGRES, initiator);
    }

    /** Canceling the entries one by one would outlast the survivor's timeout. */
    @ParameterizedTest
    @ValueSource(ints = {LEFT, RIGHT})
    void victimsBatchEndsWhileTheSurvivorStillHoldsItsRows(int initiator) {
        Runnable call = () -> callPostgresFrom(initiator);
        CompletableFuture<@Nullable Throwable> batch = new CompletableFuture<>();

        deadlock(
                initiator,
                () -> ledgers.bean(initiator, Ledger.class).add(account),
                call,
                () -> {
                    call.run();
                    assertThat(batch)
                            .succeedsWithin(Duration.ofSeconds(20))
                            .isInstanceOf(PessimisticLockingFailureException.class);
                },
                () -> batch.complete(catchThrowable(() -> ledgers.bean(initiator, JdbcTemplate.class)
                        .batchUpdate(Collections.nCopies(500, "update account set balance = 9 where id = " + account)
                                .toArray(String[]::new)))));

        assertBalance(account, 1, POSTGRES, initiator);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cycleMayPassThroughATransactionLock(boolean victimWaitsForTheLock) {
        Runnable lock = () -> GlobalTransactionContext.lock("mixed-" + account);
        Runnable row = () -> add(LEFT);

        String failure = victimWaitsForTheLock
                ? deadlock(POSTGRES, lock, row, row, lock)
                : deadlock(POSTGRES, row, lock, lock, row);

        assertThat(failure).contains("the lock 'mixed-" + account, "on account in left");
        assertBalance(account, 1, LEFT);
    }

    /** The victim's statement can succeed before its cancellation arrives. It then meets a branch that is rolled back. */
    @Test
    void victimThatCallsARolledBackBranchGetsTheCycle() {
        Throwable failure = catchThrowable(() -> ledgers.bean(POSTGRES, GlobalTransactionTemplate.class)
                .execute(GlobalTransactionOptions.DEFAULTS, transaction -> {
                    add(LEFT);
                    String id = Objects.requireNonNull(transaction).id().value();
                    GlobalTransactionContext.outside(() -> {
                                new PlainCaller(SharedServers.shared().coordinator(), id, "", Duration.ofMinutes(1))
                                        .decide("abort", "{\"reason\": \"deadlock: A waits for B\"}");
                                add(LEFT);
                            })
                            .run();
                    add(LEFT);
                    return true;
                }));

        assertThat(failure).isInstanceOf(GlobalDeadlockException.class).hasMessageContaining("A waits for B");
        assertBalance(account, 1, LEFT);
    }

    @Test
    void oneOfTwoPlainCallersCommits() {
        String left = ledgers.url(LEFT) + "/add/" + account;
        String right = ledgers.url(RIGHT) + "/add/" + account;
        PlainCaller older = PlainCaller.begin(SharedServers.shared().coordinator());
        older.call(left);
        PlainCaller younger = PlainCaller.begin(SharedServers.shared().coordinator());
        younger.call(right);

        CompletableFuture<PlainCaller.Response> victim = younger.callAsync(left, "");

        assertThat(older.call(right).status()).isEqualTo(200);
        assertThat(victim.join().status()).isGreaterThanOrEqualTo(400);
        assertThat(older.commit(2).status()).isEqualTo(200);
        assertThat(younger.commit(2).text("reason")).isEqualTo("deadlock");
        assertBalance(account, 1, LEFT, RIGHT);
    }

    /** The queues last until a real cycle has been broken, so all four instances report them meanwhile. */
    @ParameterizedTest
    @EnumSource(names = {"ON_REQUEST", "ON_RETURN"})
    void queuesBehindAnOpenOrPreparedBranchHaveNoVictimWhileACycleAcrossInstancesHasOne(Prepare holder)
            throws Exception {
        int hot = ledgers.newAccount();
        List<Future<?>> queued = new ArrayList<>();

        ledgers.inTransaction(GlobalTransactionOptions.DEFAULTS.withPrepare(holder), () -> {
            ledgers.post(LEFT, "/add/" + hot);
            ledgers.post(RIGHT, "/add/" + hot);
            for (int service : List.of(LEFT, RIGHT, OTHER_LEFT, OTHER_RIGHT)) {
                Runnable waiter = GlobalTransactionContext.outside(() -> ledgers.inTransaction(
                        GlobalTransactionOptions.DEFAULTS, () -> ledgers.post(service, "/add/" + hot)));
                queued.addAll(List.of(ledgers.threads.submit(waiter), ledgers.threads.submit(waiter)));
            }
            Runnable cycle = () -> deadlock(
                    POSTGRES, () -> add(LEFT), () -> add(RIGHT), () -> add(OTHER_RIGHT), () -> add(OTHER_LEFT));
            CompletableFuture.runAsync(GlobalTransactionContext.outside(cycle), ledgers.threads)
                    .join();
        });

        for (Future<?> transaction : queued) {
            transaction.get();
        }
        assertBalance(hot, 5, LEFT, RIGHT);
        assertBalance(account, 1, LEFT, RIGHT);
    }
}
