package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.context.ConnectionFailures;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that each kind of statement is enlisted or rejected, with each driver. */
@ParameterizedClass
@EnumSource(MySqlDriver.class)
@Timeout(120)
@Tag("slow")
@Tag("mysql")
class XaStatementsIT {

    private static final Map<MySqlDriver, XaFixture> FIXTURES = new HashMap<>();

    private final XaFixture fixture;
    private final BranchKey key = newKey("1");

    XaStatementsIT(MySqlDriver driver) {
        this.fixture = FIXTURES.computeIfAbsent(
                driver, any -> new XaFixture(driver.of(MySqlServer.shared().createDatabase())));
    }

    @AfterEach
    void clear() {
        fixture.clear();
    }

    @AfterAll
    static void close() {
        FIXTURES.values().forEach(XaFixture::close);
        FIXTURES.clear();
    }

    private void withEarlyPrepare(Runnable work) {
        Callee.prepareEarly(key, work);
    }

    private void assertNothingHappenedAndThePoolWorks() {
        assertThat(fixture.inDoubt()).isEmpty();
        assertThat(fixture.notes()).isEmpty();
        fixture.write("auto-commit");
        fixture.local.executeWithoutResult(status -> fixture.write("local"));
        assertThat(fixture.send(Order.COMMIT, fixture.prepare("global"))).isEqualTo(CommitResult.DONE);
        assertThat(fixture.notes()).hasSize(3);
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

        assertThatThrownBy(() -> withEarlyPrepare(() -> fixture.jdbc.execute(sql)))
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

        assertThatThrownBy(() -> fixture.branch(key, () -> {
                    fixture.write("a");
                    fixture.jdbc.execute(sql);
                }))
                .isInstanceOf(BranchRefusedException.class);

        assertNothingHappenedAndThePoolWorks();
    }

    @ParameterizedTest
    @ValueSource(strings = {"call escapes()", "{call escapes()}", "select unlocks()"})
    void routineCannotSwitchReadOnlyModeOff(String sql) {
        fixture.plain.execute("create procedure if not exists escapes() begin set session transaction read write;"
                + " insert into note (text) values ('p'); end");
        fixture.plain.execute("create function if not exists unlocks() returns int deterministic"
                + " begin set session transaction read write; return 1; end");

        assertThatThrownBy(() -> withEarlyPrepare(() -> {
                    fixture.jdbc.execute((ConnectionCallback<Boolean>) connection -> {
                        JdbcFixture.execute(connection, sql);
                        JdbcFixture.execute(connection, "insert into note (text) values ('next')");
                        return true;
                    });
                }))
                .isInstanceOf(BranchRefusedException.class);

        assertNothingHappenedAndThePoolWorks();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            ^^                   | set @x = 1, autocommit = 0
            ^^                   | set @x = 'it\\'s', autocommit = 0
            NO_BACKSLASH_ESCAPES | set @x = 'C:\\', autocommit = 0
            NO_BACKSLASH_ESCAPES | set @x = 'C:\\', autocommit = 0, @y = '\\'
            """)
    void statementIsScannedInTheSqlModeOfItsSession(String mode, String sql) {
        try (XaFixture session = new XaFixture(fixture.database)) {
            session.pool.setConnectionInitSql("set sql_mode = '" + mode + "'");

            assertThatThrownBy(() -> session.branch(key, () -> session.jdbc.execute(sql)))
                    .hasMessageContaining("SET AUTOCOMMIT");
            assertThatThrownBy(() -> withEarlyPrepare(() -> {
                        assertThatThrownBy(() -> session.jdbc.execute("select missing"))
                                .isInstanceOf(BadSqlGrammarException.class);
                        session.jdbc.execute(sql);
                    }))
                    .hasMessageContaining("SET AUTOCOMMIT");
        }
    }

    @Test
    void commandInALiteralIsAcceptedWithoutBackslashEscapes() {
        try (XaFixture session = new XaFixture(fixture.database)) {
            session.pool.setConnectionInitSql("set sql_mode = 'NO_BACKSLASH_ESCAPES'");

            session.branch(key, () -> session.jdbc.execute("insert into note (text) values ('C:\\'), ('; commit')"));

            assertThat(session.send(Order.COMMIT, session.inDoubt().get(0))).isEqualTo(CommitResult.DONE);
            assertThat(session.notes()).containsExactlyInAnyOrder("C:\\", "; commit");
        }
    }

    /** MariaDB's driver gives errors of these classes the exception type of a lost connection. */
    @ParameterizedTest
    @ValueSource(strings = {"insert into guarded values (1)", "insert into positive (text, n) values ('a', -1)"})
    void rejectedStatementIsNoLostConnection(String sql) {
        fixture.plain.execute("create table if not exists guarded (i int)");
        fixture.plain.execute("create trigger if not exists rejects before insert on guarded for each row"
                + " signal sqlstate '45000' set message_text = 'out of stock'");
        fixture.plain.execute("create or replace view positive as select * from note where n >= 0 with check option");

        List<BranchKey> prepared = fixture.call(key, () -> {
            fixture.local.executeWithoutResult(status -> {
                Throwable rejection = catchThrowable(() -> fixture.jdbc.update(sql));
                assertThat(rejection).message().containsAnyOf("out of stock", "CHECK OPTION");
                assertThat(ConnectionFailures.isRecorded(rejection)).isFalse();
                fixture.write("declined");
            });
        });

        assertThat(fixture.send(Order.COMMIT, prepared.get(0))).isEqualTo(CommitResult.DONE);
        assertThat(fixture.notes()).containsExactly("declined");
    }

    @ParameterizedTest
    @CsvSource({"5, _%s_ghc", "64, _%.59s_ghc", "6, _%s_chkpnt"})
    void writeIsRefusedWhileAReaderOfTheBinaryLogMigratesItsTable(int nameLength, String pattern) {
        String table = "t".repeat(nameLength);
        String workingTable = pattern.formatted(table);
        fixture.plain.execute("create table " + table + " (i int)");
        fixture.plain.execute("create table " + workingTable + " (i int)");
        Runnable write = () -> fixture.jdbc.update("insert into " + table + " values (1)");

        assertThatThrownBy(() -> fixture.branch(key, write))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContainingAll(workingTable, "pt-online-schema-change");

        // The working table of pt-online-schema-change.
        fixture.plain.execute("rename table " + workingTable + " to _%.59s_new".formatted(table));
        BranchKey next = newKey("1");
        fixture.branch(next, write);
        assertThat(fixture.send(Order.COMMIT, next)).isEqualTo(CommitResult.DONE);
        assertThat(fixture.plain.queryForList("select i from " + table, Integer.class))
                .containsExactly(1);
    }

    private void createRoutines() {
        fixture.plain.execute(
                "create procedure if not exists commits() begin insert into note (text) values ('p'); commit; end");
        fixture.plain.execute(
                "create function if not exists writes() returns int deterministic begin insert into note (text) values ('f'); return 1; end");
    }

    @Test
    void writeOfAFunctionIsPreparedAlsoIfTheConnectionIsJustClosed() {
        createRoutines();

        List<BranchKey> prepared = Callee.prepareEarly(
                key, () -> onConnection(connection -> JdbcFixture.execute(connection, "select writes()")));

        assertThat(fixture.notes()).isEmpty();
        assertThat(fixture.send(Order.COMMIT, prepared.get(0))).isEqualTo(CommitResult.DONE);
        assertThat(fixture.notes()).containsExactly("f");
    }

    private void onConnection(JdbcFixture.Work work) {
        try (Connection connection = fixture.dataSource.getConnection()) {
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
                new TransactionTemplate(Objects.requireNonNull(fixture.local.getTransactionManager()));
        reading.setReadOnly(true);

        withEarlyPrepare(() -> reading.executeWithoutResult(status -> fixture.jdbc.queryForList("select * from note")));
        assertThatThrownBy(() -> withEarlyPrepare(
                        () -> reading.executeWithoutResult(status -> fixture.jdbc.queryForList("select writes()"))))
                .hasMessageContaining("READ ONLY");

        assertNothingHappenedAndThePoolWorks();
    }

    @Test
    void branchContinuesAfterAFailedStatementAsALocalTransactionWould() {
        fixture.branch(key, () -> {
            fixture.write("a");
            assertThatThrownBy(() -> fixture.write("a")).isInstanceOf(DuplicateKeyException.class);
            fixture.write("b");
        });

        fixture.send(Order.COMMIT, key);
        assertThat(fixture.notes()).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"update note set n = 1 where text = 'theirs'", "call swallows()"})
    void victimOfASwallowedDeadlockIsNotPrepared(String sql) throws SQLException {
        fixture.plain.execute(
                "create procedure if not exists swallows() begin declare continue handler for 1213 begin end;"
                        + " update note set n = 1 where text = 'theirs'; end");
        fixture.plain.execute("insert into note (text) values ('ours'), ('theirs')");
        try (Connection rival = fixture.database.connect()) {
            rival.setAutoCommit(false);
            // The server chooses the transaction with fewer changes as the victim.
            JdbcFixture.execute(
                    rival,
                    "insert into note (text) values ('x1'), ('x2'), ('x3'), ('x4'), ('x5'), ('x6'), ('x7'), ('x8')");
            JdbcFixture.execute(rival, "update note set n = 2 where text = 'theirs'");
            List<CompletableFuture<Integer>> waiting = new ArrayList<>();

            assertThatThrownBy(() -> fixture.branch(key, () -> {
                        fixture.jdbc.execute("set session innodb_lock_wait_timeout = 60");
                        fixture.jdbc.update("update note set n = 1 where text = 'ours'");
                        waiting.add(CompletableFuture.supplyAsync(
                                () -> new JdbcTemplate(new SingleConnectionDataSource(rival, true))
                                        .update("update note set n = 2 where text = 'ours'")));
                        var unusedVictim = catchThrowable(() -> fixture.jdbc.execute(sql));
                        var unused = catchThrowable(() -> fixture.write("after"));
                    }))
                    .hasStackTraceContaining("rolled");

            assertThat(waiting.get(0).join()).isOne();
        } finally {
            fixture.pool.getHikariPoolMXBean().softEvictConnections();
        }
        assertThat(fixture.inDoubt()).isEmpty();
        assertThat(fixture.notes()).containsExactly("ours", "theirs");
    }

    @Test
    void writeToANonTransactionalTableIsRejected() {
        try (XaFixture own = new XaFixture(MySqlServer.shared().createDatabase())) {
            own.plain.execute("create table journal (text varchar(64)) engine = MyISAM");
            own.plain.execute("create procedure logs() insert into journal values ('p')");

            assertThatThrownBy(
                            () -> own.branch(newKey("1"), () -> own.jdbc.update("insert into `journal` values ('a')")))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContainingAll("journal", "MyISAM", "ENGINE=InnoDB");
            assertThat(own.plain.queryForList("select * from journal")).isEmpty();
            assertThatThrownBy(() -> own.branch(newKey("1"), () -> own.jdbc.execute("call logs()")))
                    .hasMessageContaining("non-transactional");
            assertThat(own.inDoubt()).isEmpty();

            own.branch(key, () -> own.jdbc.update("insert into note (text) select text from journal"));
            assertThat(own.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
        }
    }

    @Test
    void lockWaitIsBoundedOnlyInBranchesAndNamesAPreparedSibling() {
        fixture.earlyBranch(key, () -> fixture.write("a"));

        assertThatThrownBy(() -> fixture.earlyBranch(key.withBranch(new BranchId("2")), () -> fixture.write("a")))
                .isInstanceOf(PessimisticLockingFailureException.class)
                .hasMessageContainingAll("concordat.participant.lock-timeout", "Branch 1 of the same transaction");

        assertThat(fixture.jdbc.queryForObject(
                        "select @@innodb_lock_wait_timeout = @@global.innodb_lock_wait_timeout"
                                + " and @@lock_wait_timeout = @@global.lock_wait_timeout",
                        Boolean.class))
                .isTrue();
    }

    @Test
    void branchBeginsBeforeASavepointOrACatalogQuery() {
        fixture.call(
                        key,
                        () -> onConnection(connection -> {
                            connection
                                    .getMetaData()
                                    .getColumns(null, null, "note", null)
                                    .close();
                            JdbcFixture.execute(connection, "insert into note (text) values ('a')");
                            connection.commit();
                            Savepoint first = connection.setSavepoint();
                            JdbcFixture.execute(connection, "insert into note (text) values ('undone')");
                            connection.rollback(first);
                            JdbcFixture.execute(connection, "insert into note (text) values ('b')");
                            connection.commit();
                        }))
                .forEach(prepared -> fixture.send(Order.COMMIT, prepared));

        assertThat(fixture.notes()).containsExactly("a", "b");
    }

    @Test
    void setTransactionInAConversationIsRefusedWithTheRemedy() {
        assertThatThrownBy(() -> fixture.call(
                        key,
                        () -> onConnection(connection ->
                                JdbcFixture.execute(connection, "set transaction isolation level read committed"))))
                .hasStackTraceContaining("Use the attributes isolation and readOnly of @Transactional");
    }

    @Test
    void earlyBranchBeginsBeforeASavepointOrACatalogQueryAndAfterSetTransaction() {
        Callee.prepareEarly(
                        key,
                        () -> onConnection(connection -> {
                            JdbcFixture.execute(connection, "set transaction isolation level read committed");
                            connection
                                    .getMetaData()
                                    .getColumns(null, null, "note", null)
                                    .close();
                            JdbcFixture.execute(connection, "insert into note (text) values ('a')");
                            connection.commit();
                            Savepoint first = connection.setSavepoint();
                            JdbcFixture.execute(connection, "insert into note (text) values ('undone')");
                            connection.rollback(first);
                            JdbcFixture.execute(connection, "insert into note (text) values ('b')");
                            connection.commit();
                        }))
                .forEach(prepared -> fixture.send(Order.COMMIT, prepared));

        assertThat(fixture.notes()).containsExactly("a", "b");
    }

    @Test
    void batchAndStreamedResultWorkInABranch() {
        fixture.branch(key, () -> {
            fixture.jdbc.batchUpdate(
                    "insert into note (text) values (?)", List.of(new Object[] {"a"}, new Object[] {"b"}));
            JdbcTemplate streaming = new JdbcTemplate(fixture.dataSource);
            streaming.setFetchSize(fixture.database.url().startsWith("jdbc:mysql") ? Integer.MIN_VALUE : 1);
            assertThat(streaming.queryForList("select text from note", String.class))
                    .hasSize(2);
        });

        assertThat(fixture.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
    }

    @Test
    void connectionInAnotherSchemaUsesTheFenceOfItsDataSource() {
        Database tenant = MySqlServer.shared().createDatabase();
        MySqlServer.shared()
                .execute(
                        "create table " + tenant.name() + ".note (text varchar(64))",
                        "grant all on " + tenant.name() + ".* to " + fixture.database.user());
        try (XaFixture own = new XaFixture(fixture.database)) {
            own.pool.setCatalog(tenant.name());
            own.inDoubt();

            assertThat(own.send(Order.COMMIT, own.prepare("a"))).isEqualTo(CommitResult.DONE);

            assertThat(own.plain.queryForList("select text from " + tenant.name() + ".note", String.class))
                    .containsExactly("a");
        }
    }
}
