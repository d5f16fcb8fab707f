package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.jdbc.Bench;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that each kind of statement is enlisted or rejected, with each driver. */
@ParameterizedClass
@EnumSource(MySqlDriver.class)
@Timeout(120)
class XaStatementsIT {

    private static final Map<MySqlDriver, XaBench> BENCHES = new HashMap<>();

    private final XaBench bench;
    private final BranchKey key = newKey("1");

    XaStatementsIT(MySqlDriver driver) {
        this.bench = BENCHES.computeIfAbsent(
                driver, any -> new XaBench(driver.of(MySqlServer.shared().createDatabase())));
    }

    @AfterEach
    void clear() {
        bench.clear();
    }

    @AfterAll
    static void close() {
        BENCHES.values().forEach(XaBench::close);
        BENCHES.clear();
    }

    private void outsideLocalTransaction(Runnable work) {
        XaBench.call(key, PrepareMode.ON_RETURN, work);
    }

    private void assertNothingHappenedAndThePoolWorks() {
        assertThat(bench.inDoubt()).isEmpty();
        assertThat(bench.notes()).isEmpty();
        bench.write("auto-commit");
        bench.local.executeWithoutResult(status -> bench.write("local"));
        assertThat(bench.send(Order.COMMIT, bench.prepare("global"))).isEqualTo(CommitResult.DONE);
        assertThat(bench.notes()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into note (text) values ('a')",
                "create table made (i int)",
                "truncate note",
                "call commits()",
                "select writes()",
                "set session transaction read write",
                "start transaction"
            })
    void autoCommitWriteIsRejected(String sql) {
        createRoutines();

        assertThatThrownBy(() -> outsideLocalTransaction(() -> bench.jdbc.execute(sql)))
                .isInstanceOf(BranchRefusedException.class);

        assertNothingHappenedAndThePoolWorks();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "commit",
                "/* why */ ROLLBACK",
                "begin",
                "set autocommit = 1",
                "xa end 'a'",
                "create table made (i int)",
                "truncate note",
                "lock tables note write",
                "call commits()"
            })
    void statementThatWouldEndTheBranchIsRejected(String sql) {
        createRoutines();

        assertThatThrownBy(() -> bench.branch(key, () -> {
                    bench.write("a");
                    bench.jdbc.execute(sql);
                }))
                .isInstanceOf(BranchRefusedException.class);

        assertNothingHappenedAndThePoolWorks();
    }

    private void createRoutines() {
        bench.plain.execute(
                "create procedure if not exists commits() begin insert into note (text) values ('p'); commit; end");
        bench.plain.execute(
                "create function if not exists writes() returns int deterministic begin insert into note (text) values ('f'); return 1; end");
    }

    @Test
    void writeOfAFunctionIsPreparedAlsoIfTheConnectionIsJustClosed() {
        createRoutines();

        List<BranchKey> prepared = XaBench.call(
                key,
                PrepareMode.ON_RETURN,
                () -> onConnection(connection -> Bench.execute(connection, "select writes()")));

        assertThat(bench.notes()).isEmpty();
        assertThat(bench.send(Order.COMMIT, prepared.get(0))).isEqualTo(CommitResult.DONE);
        assertThat(bench.notes()).containsExactly("f");
    }

    private void onConnection(Bench.Work work) {
        try (Connection connection = bench.dataSource.getConnection()) {
            connection.setAutoCommit(false);
            work.on(connection);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void declaredReaderIsNotPreparedAndCannotWrite() {
        createRoutines();
        TransactionTemplate reading =
                new TransactionTemplate(Objects.requireNonNull(bench.local.getTransactionManager()));
        reading.setReadOnly(true);

        outsideLocalTransaction(
                () -> reading.executeWithoutResult(status -> bench.jdbc.queryForList("select * from note")));
        assertThatThrownBy(() -> outsideLocalTransaction(
                        () -> reading.executeWithoutResult(status -> bench.jdbc.queryForList("select writes()"))))
                .hasMessageContaining("READ ONLY");

        assertNothingHappenedAndThePoolWorks();
    }

    @Test
    void branchContinuesAfterAFailedStatementAsALocalTransactionWould() {
        bench.branch(key, () -> {
            bench.write("a");
            assertThatThrownBy(() -> bench.write("a")).isInstanceOf(DuplicateKeyException.class);
            bench.write("b");
        });

        bench.send(Order.COMMIT, key);
        assertThat(bench.notes()).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"update note set n = 1 where text = 'theirs'", "call swallows()"})
    void victimOfASwallowedDeadlockIsNotPrepared(String sql) throws SQLException {
        bench.plain.execute(
                "create procedure if not exists swallows() begin declare continue handler for 1213 begin end;"
                        + " update note set n = 1 where text = 'theirs'; end");
        bench.plain.execute("insert into note (text) values ('ours'), ('theirs')");
        try (Connection rival = bench.database.connect()) {
            rival.setAutoCommit(false);
            // The server chooses the transaction with fewer changes as the victim.
            Bench.execute(
                    rival,
                    "insert into note (text) values ('x1'), ('x2'), ('x3'), ('x4'), ('x5'), ('x6'), ('x7'), ('x8')");
            Bench.execute(rival, "update note set n = 2 where text = 'theirs'");
            List<CompletableFuture<Integer>> waiting = new ArrayList<>();

            assertThatThrownBy(() -> bench.branch(key, () -> {
                        bench.jdbc.execute("set session innodb_lock_wait_timeout = 60");
                        bench.jdbc.update("update note set n = 1 where text = 'ours'");
                        waiting.add(CompletableFuture.supplyAsync(
                                () -> new JdbcTemplate(new SingleConnectionDataSource(rival, true))
                                        .update("update note set n = 2 where text = 'ours'")));
                        var unusedVictim = catchThrowable(() -> bench.jdbc.execute(sql));
                        var unused = catchThrowable(() -> bench.write("after"));
                    }))
                    .hasStackTraceContaining("rolled");

            assertThat(waiting.get(0).join()).isOne();
        } finally {
            bench.pool.getHikariPoolMXBean().softEvictConnections();
        }
        assertThat(bench.inDoubt()).isEmpty();
        assertThat(bench.notes()).containsExactly("ours", "theirs");
    }

    @Test
    void writeToANonTransactionalTableIsRejected() {
        try (XaBench own = new XaBench(MySqlServer.shared().createDatabase())) {
            own.plain.execute("create table journal (text varchar(64)) engine = MyISAM");
            own.plain.execute("create procedure logs() insert into journal values ('p')");

            assertThatThrownBy(() -> own.branch(key, () -> own.jdbc.update("insert into `journal` values ('a')")))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContainingAll("journal", "MyISAM", "ENGINE=InnoDB");
            assertThat(own.plain.queryForList("select * from journal")).isEmpty();
            assertThatThrownBy(() -> own.branch(key, () -> own.jdbc.execute("call logs()")))
                    .hasMessageContaining("non-transactional");
            assertThat(own.inDoubt()).isEmpty();

            own.branch(key, () -> own.jdbc.update("insert into note (text) select text from journal"));
            assertThat(own.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
        }
    }

    @Test
    void lockWaitIsBoundedOnlyInBranchesAndNamesAPreparedSibling() {
        bench.branch(key, () -> bench.write("a"));

        assertThatThrownBy(() -> bench.branch(key.withBranch(new BranchId("2")), () -> bench.write("a")))
                .isInstanceOf(PessimisticLockingFailureException.class)
                .hasMessageContainingAll("concordat.participant.lock-timeout", "Branch 1 of the same transaction");

        assertThat(bench.jdbc.queryForObject(
                        "select @@innodb_lock_wait_timeout = @@global.innodb_lock_wait_timeout"
                                + " and @@lock_wait_timeout = @@global.lock_wait_timeout",
                        Boolean.class))
                .isTrue();
    }

    @Test
    void branchBeginsBeforeASavepointOrACatalogQueryAndAfterSetTransaction() {
        XaBench.call(
                        key,
                        PrepareMode.ON_RETURN,
                        () -> onConnection(connection -> {
                            Bench.execute(connection, "set transaction isolation level read committed");
                            connection
                                    .getMetaData()
                                    .getColumns(null, null, "note", null)
                                    .close();
                            Bench.execute(connection, "insert into note (text) values ('a')");
                            connection.commit();
                            Savepoint first = connection.setSavepoint();
                            Bench.execute(connection, "insert into note (text) values ('undone')");
                            connection.rollback(first);
                            Bench.execute(connection, "insert into note (text) values ('b')");
                            connection.commit();
                        }))
                .forEach(prepared -> bench.send(Order.COMMIT, prepared));

        assertThat(bench.notes()).containsExactly("a", "b");
    }

    @Test
    void batchAndStreamedResultWorkInABranch() {
        bench.branch(key, () -> {
            bench.jdbc.batchUpdate(
                    "insert into note (text) values (?)", List.of(new Object[] {"a"}, new Object[] {"b"}));
            JdbcTemplate streaming = new JdbcTemplate(bench.dataSource);
            streaming.setFetchSize(bench.database.url().startsWith("jdbc:mysql") ? Integer.MIN_VALUE : 1);
            assertThat(streaming.queryForList("select text from note", String.class))
                    .hasSize(2);
        });

        assertThat(bench.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
    }

    @Test
    void connectionInAnotherSchemaUsesTheFenceOfItsDataSource() {
        Database tenant = MySqlServer.shared().createDatabase();
        MySqlServer.shared()
                .execute(
                        "create table " + tenant.name() + ".note (text varchar(64))",
                        "grant all on " + tenant.name() + ".* to " + bench.database.user());
        try (XaBench own = new XaBench(bench.database)) {
            own.pool.setCatalog(tenant.name());
            own.inDoubt();

            assertThat(own.send(Order.COMMIT, own.prepare("a"))).isEqualTo(CommitResult.DONE);

            assertThat(own.plain.queryForList("select text from " + tenant.name() + ".note", String.class))
                    .containsExactly("a");
        }
    }
}
