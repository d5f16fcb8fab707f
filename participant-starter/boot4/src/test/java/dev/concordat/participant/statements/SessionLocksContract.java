package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.PrepareMode;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests that a session's lock lasts until the application releases it, and never stays on a pooled connection. */
abstract class SessionLocksContract {

    private static final AtomicInteger KEYS = new AtomicInteger(1_000);

    /** Waits longer than a busy machine pauses, but less than the default timeout, which also releases a lock. */
    private static final ConditionFactory SOON =
            await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofSeconds(20));

    private final StatementsService service;
    private final int key = KEYS.incrementAndGet();
    private final List<Boolean> releases = new CopyOnWriteArrayList<>();

    SessionLocksContract(StatementsService service) {
        this.service = service;
    }

    @AfterEach
    void clear() {
        service.clear();
        service.mainPool.getHikariPoolMXBean().softEvictConnections();
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_REQUEST", "ON_RETURN"})
    void initiatorsCallbackReleasesItsLock(Prepare prepare) throws Exception {
        service.global(
                GlobalTransactionOptions.DEFAULTS.withPrepare(prepare),
                () -> service.local.executeWithoutResult(status -> lockAndWrite(service.jdbc)));

        assertReleasedByTheCallback();
    }

    @ParameterizedTest
    @CsvSource({"ON_REQUEST, true", "ON_REQUEST, false", "ON_RETURN, true", "ON_RETURN, false"})
    void calleesLockLastsUntilItsCallbackReleasesIt(PrepareMode prepare, boolean commits) throws Exception {
        Caller caller = service.new Caller(TestRules.of(prepare));
        caller.call(() -> service.local.executeWithoutResult(status -> lockAndWrite(service.jdbc)));
        service.inDoubt().forEach(service.bean(Databases.class).resource()::vote);
        assertThat(isFree(key)).isFalse();

        // The pool would lend this thread's last connection first.
        try (Connection anotherUser = service.mainPool.getConnection()) {
            if (commits) {
                caller.commit();
            } else {
                service.clear();
            }
            SOON.until(() -> !releases.isEmpty());
        }

        assertReleasedByTheCallback();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockOutlivesTheVoteOfASessionThatWasChanged(boolean byJdbc) throws Exception {
        Caller caller = service.new Caller();
        caller.call(() -> service.local.executeWithoutResult(status -> {
            if (byJdbc) {
                service.jdbc.execute((Connection connection) -> {
                    connection.setCatalog(connection.getCatalog());
                    return true;
                });
            }
            service.jdbc.execute(service.postgres ? "set lock_timeout = 4321" : "set lock_wait_timeout = 4321");
            lockAndWrite(service.jdbc);
        }));
        service.inDoubt().forEach(service.bean(Databases.class).resource()::vote);
        assertThat(isFree(key)).isFalse();

        caller.commit();

        assertReleasedByTheCallback();
        assertThat(service.queryEachSession(service.postgres ? "show lock_timeout" : "select @@lock_wait_timeout"))
                .noneMatch(value -> value.startsWith("4321"));
    }

    @Test
    void laterEarlyBranchReleasesTheLockOfAnEarlierOne() throws Exception {
        service.new Caller(TestRules.EARLY_PREPARE).call(() -> {
            service.local.executeWithoutResult(status -> lock(service.jdbc, key));
            assertThat(isFree(key)).isFalse();
            // MariaDB's first branch is prepared, and so counts as a write.
            GlobalTransactionContext.tolerateEarlyUnlock();
            try (Connection anotherUser = service.mainPool.getConnection()) {
                service.local.executeWithoutResult(status -> releases.add(unlock(service.jdbc, key)));
            }
        });

        assertThat(releases).containsExactly(true);
        assertThat(borrowedConnections()).isZero();
    }

    @Test
    void lockOfARoutingDataSourceEndsWithTheOutcome() throws Exception {
        Caller caller = service.new Caller();
        caller.call(
                () -> service.local("routing").executeWithoutResult(status -> lockAndWrite(service.jdbc("routing"))));

        caller.commit();

        SOON.until(() -> isFree(key) && releases.size() == 1);
    }

    @Test
    @Tag("slow")
    void lockEndsAfterTheTimeoutIfNoOutcomeArrives() throws Exception {
        service.new Caller(TestRules.EARLY_PREPARE, Duration.ofSeconds(1))
                .call(() -> service.local.executeWithoutResult(status -> lockAndWrite(service.jdbc)));

        SOON.until(() -> isFree(key) && borrowedConnections() == 0);
        assertThat(releases).isEmpty();
    }

    @Test
    void lockEndsAlthoughTheTimeoutRefusesItsRelease() {
        GlobalTransactionOptions hurried = GlobalTransactionOptions.DEFAULTS.withTimeout(Duration.ofSeconds(1));

        assertThatThrownBy(() -> service.global(hurried, () -> {
            lock(service.jdbc, key);
            try {
                SOON.until(() -> service.inDoubt().isEmpty());
            } finally {
                unlock(service.jdbc, key);
            }
        }));

        SOON.until(() -> isFree(key) && borrowedConnections() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void lockEndsAfterADeadlock(boolean early) throws Exception {
        add(service.plain("main"), "0");
        add(service.plain("main"), "1");
        List<Integer> keys = List.of(key, KEYS.incrementAndGet());
        AtomicInteger callers = new AtomicInteger();
        CyclicBarrier bothHaveARow = new CyclicBarrier(2);
        GlobalTransactionOptions options =
                GlobalTransactionOptions.DEFAULTS.withPrepare(early ? Prepare.ON_RETURN : Prepare.ON_REQUEST);

        List<Throwable> failures = service.concurrently(
                options,
                2,
                () -> service.local.executeWithoutResult(status -> {
                    int caller = callers.getAndIncrement();
                    GlobalTransactionContext.tolerateEarlyUnlock();
                    lock(service.jdbc, keys.get(caller));
                    try {
                        service.jdbc.update("update item set parent = 1 where name = ?", "" + caller);
                        assertThat(catchThrowable(() -> bothHaveARow.await(1, TimeUnit.MINUTES)))
                                .isNull();
                        service.jdbc.update("update item set parent = 2 where name = ?", "" + (1 - caller));
                    } finally {
                        unlock(service.jdbc, keys.get(caller));
                    }
                }));

        assertThat(failures).hasSize(1);
        assertThat(keys).allMatch(this::isFree);
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_REQUEST", "ON_RETURN"})
    void lockEndsAfterItsReleaseWasRefused(Prepare prepare) {
        assertThatThrownBy(() -> service.global(GlobalTransactionOptions.DEFAULTS.withPrepare(prepare), () -> {
                    try (Connection connection = service.dataSource("main").getConnection()) {
                        JdbcTemplate own = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
                        lock(own, key);
                        service.local.executeWithoutResult(status -> add(service.jdbc, "a"));
                        unlock(own, key);
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                }))
                .hasMessageContaining("between a write and the global commit");

        SOON.until(() -> isFree(key) && borrowedConnections() == 0);
        assertThat(service.committed("main")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void applicationsOwnConnectionKeepsItsLockAndCanReleaseIt(boolean locksBefore, boolean joinsEarlierWork)
            throws Exception {
        try (Connection connection = service.dataSource("main").getConnection()) {
            JdbcTemplate own = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            if (locksBefore) {
                lock(own, key);
            }
            service.global(() -> {
                add(joinsEarlierWork ? service.jdbc : own, "a");
                if (!locksBefore) {
                    lock(own, key);
                }
                add(own, "b");
            });
            service.global(() -> add(own, "c"));

            assertThat(isFree(key)).isFalse();
            assertThat(unlock(own, key)).isTrue();
            assertThat(isFree(key)).isTrue();
        }

        assertThat(service.committed("main")).containsExactly("a", "b", "c");
        assertThat(borrowedConnections()).isZero();
    }

    @Test
    void lockOfAFunctionOrCommandEndsWithAnAbort() {
        String sql = service.postgres ? "select lock_session(" + key + ")" : "do get_lock('" + key + "', 0)";

        assertThatThrownBy(() -> service.global(() -> {
                    service.jdbc.execute(sql);
                    assertThat(isFree(key)).isFalse();
                    throw new IllegalStateException();
                }))
                .isInstanceOf(IllegalStateException.class);

        assertThat(isFree(key)).isTrue();
    }

    private void lockAndWrite(JdbcTemplate jdbc) {
        lock(jdbc, key);
        add(jdbc, "a");
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                releases.add(unlock(jdbc, key));
            }

            @Override
            public void afterCompletion(int status) {
                if (status != STATUS_COMMITTED) {
                    releases.add(unlock(jdbc, key));
                }
            }
        });
    }

    private void assertReleasedByTheCallback() {
        SOON.until(() -> !releases.isEmpty() && borrowedConnections() == 0);
        assertThat(isFree(key)).isTrue();
        assertThat(releases).containsExactly(true);
    }

    private int borrowedConnections() {
        return service.mainPool.getHikariPoolMXBean().getActiveConnections();
    }

    private void lock(JdbcTemplate jdbc, int name) {
        assertThat(query(jdbc, "pg_try_advisory_lock(%d)", "get_lock('%d', 0)", name))
                .isTrue();
    }

    private boolean unlock(JdbcTemplate jdbc, int name) {
        return query(jdbc, "pg_advisory_unlock(%d)", "release_lock('%d')", name);
    }

    private boolean isFree(int name) {
        return query(service.plain("main"), "pg_try_advisory_xact_lock(%d)", "is_free_lock('%d')", name);
    }

    private boolean query(JdbcTemplate jdbc, String postgres, String mySql, int name) {
        return Boolean.TRUE.equals(
                jdbc.queryForObject("select " + (service.postgres ? postgres : mySql).formatted(name), Boolean.class));
    }
}
