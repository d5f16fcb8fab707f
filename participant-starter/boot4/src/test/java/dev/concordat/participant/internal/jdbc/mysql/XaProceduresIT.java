package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.RoundTripCounter;
import dev.concordat.participant.internal.recovery.delivery.DirectOrders;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.testapp.RefusedVoteException;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.sql.CallableStatement;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests stored procedures whose handlers swallow the errors of the statements that an XA transaction rejects. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
@Tag("mysql")
class XaProceduresIT {

    private static final String HANDLER = " begin declare failed bool default false;"
            + " declare continue handler for sqlexception set failed = true;";
    private static final String ROLLS_BACK = "create procedure books(seat varchar(64))" + HANDLER
            + " start transaction; insert into note (text) values (seat);"
            + " if failed then rollback; else commit; end if; end";
    private static final String USES_SAVEPOINT = "create procedure tries(seat varchar(64))" + HANDLER
            + " savepoint attempt; insert into note (text) values (seat); insert into note (text) values ('taken');"
            + " if failed then rollback to savepoint attempt; end if; end";

    private final StubCoordinator coordinator = new StubCoordinator();
    private final Map<String, Database> databases = Map.of(
            MySqlDriver.MYSQL.name(), MySqlDriver.MYSQL.of(createDatabase()),
            MySqlDriver.MARIADB.name(), MySqlDriver.MARIADB.of(createDatabase()));
    private final MySqlService service = new MySqlService(coordinator, databases);

    private static Database createDatabase() {
        Database database = MySqlServer.shared().createDatabase();
        plain(database).execute("create table note (text varchar(64) primary key)");
        plain(database).execute(ROLLS_BACK);
        plain(database).execute(USES_SAVEPOINT);
        plain(database).execute("create procedure counts(n int) insert into note (text) values (concat('count ', n))");
        return database;
    }

    private static JdbcTemplate plain(Database database) {
        return new JdbcTemplate(JdbcFixture.dataSource(database));
    }

    @AfterEach
    void clear() {
        databases.values().forEach(database -> plain(database).execute("delete from note"));
    }

    @AfterAll
    void close() {
        service.close();
        coordinator.close();
    }

    private List<String> notes() {
        return databases.values().stream()
                .flatMap(database ->
                        plain(database).query("select text from note", (row, number) -> row.getString(1)).stream())
                .toList();
    }

    private List<BranchKey> call(MySqlDriver driver, String sql) {
        return service.call(() -> service.execute(driver.name(), sql));
    }

    @ParameterizedTest
    @EnumSource(MySqlDriver.class)
    void earlyBranchIsRefusedAfterAnIgnoredRollback(MySqlDriver driver) {
        JdbcTemplate jdbc = new JdbcTemplate(service.dataSource(driver.name()));
        TransactionTemplate local =
                new TransactionTemplate(new JdbcTransactionManager(service.dataSource(driver.name())));
        List<Runnable> calls = List.of(
                () -> jdbc.update("call books(?)", "secret"),
                () -> jdbc.execute("{call books('secret')}", (CallableStatement call) -> call.execute()),
                () -> jdbc.batchUpdate("call books('secret')", "insert into note values ('next')"));

        for (Runnable work : calls) {
            assertThatThrownBy(() ->
                            Callee.prepareEarly(newKey("1"), () -> local.executeWithoutResult(status -> work.run())))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContainingAll("ROLLBACK TO SAVEPOINT", "Procedures called: books")
                    .hasMessageNotContaining("secret");
        }

        assertThat(notes()).isEmpty();
        assertThat(service.databases().resource().inDoubt()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(MySqlDriver.class)
    void conversationIsRefusedAfterAnIgnoredRollbackInAnyCall(MySqlDriver driver) {
        BranchKey key = newKey("1");
        Callee.hold(key, () -> service.execute(driver.name(), "call books('a')"));
        Callee.hold(key.withBranch(new BranchId("2")), () -> service.execute(driver.name(), "call tries('b')"));
        BranchKey held = service.databases().all().stream()
                .flatMap(database -> database.resource().held().awaitingVote().stream())
                .map(PreparedBranch::branch)
                .findFirst()
                .orElseThrow();

        assertThat(DirectOrders.send(service.databases().resource(), Order.PREPARE, held)
                        .result())
                .isEqualTo(Vote.REFUSED);
        assertThat(notes()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(MySqlDriver.class)
    void procedureWithASavepointCommitsDespiteEarlierRollbacksOfItsSession(MySqlDriver driver) {
        service.execute(driver.name(), "rollback");

        service.send(Order.COMMIT, call(driver, "call tries('kept')"));
        service.send(Order.COMMIT, call(driver, "call tries('undone')"));

        assertThat(notes()).containsExactlyInAnyOrder("kept", "taken");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "insert into note values ('a'), ('b') | ROW_COUNT()",
                "select sql_calc_found_rows * from (select 1 union select 2) t limit 1 | found_rows ()"
            })
    void procedureTakesTheResultOfTheStatementBeforeIt(String before, String function) {
        try (XaFixture fixture = new XaFixture(createDatabase())) {
            Runnable work = () -> {
                fixture.jdbc.execute("delete from note");
                fixture.jdbc.execute(before);
                fixture.jdbc.execute("call counts(" + function + ")");
            };
            // The first branch makes the second read the counter at its start.
            assertThatThrownBy(() -> fixture.branch(newKey("1"), work))
                    .isInstanceOf(RefusedVoteException.class)
                    .hasMessageContaining("Try again");

            fixture.send(Order.COMMIT, fixture.branch(newKey("1"), work).get(0));

            assertThat(fixture.notes()).contains("count 2");
        }
    }

    @ParameterizedTest
    @EnumSource(MySqlDriver.class)
    void ignoredRollbackNeverCommitsAfterAProcedureHasTakenRowCount(MySqlDriver driver) {
        JdbcTemplate jdbc = new JdbcTemplate(service.dataSource(driver.name()));
        TransactionTemplate local =
                new TransactionTemplate(new JdbcTransactionManager(service.dataSource(driver.name())));
        Function<String, List<BranchKey>> branch =
                procedure -> service.call(() -> local.executeWithoutResult(status -> {
                    jdbc.update("insert into note values ('a')");
                    jdbc.execute("call " + procedure + "(row_count())");
                }));

        assertThatThrownBy(() -> branch.apply("books")).hasMessageContainingAll("may have run ROLLBACK", "Try again");
        assertThatThrownBy(() -> branch.apply("books")).hasMessageContaining("Procedures called: books");
        service.send(Order.COMMIT, branch.apply("counts"));

        assertThat(notes()).containsExactly("a", "count 1");
    }

    @Test
    void onlyABranchWithAProcedureReadsTheCounterAndOnlyTwice() {
        try (RoundTripCounter wire = new RoundTripCounter(MySqlServer.shared().port());
                XaFixture counted = new XaFixture(wire.before(createDatabase()))) {
            String plain = wire.sentDuring(() -> counted.prepare("plain"));
            String calling = wire.sentDuring(() -> counted.branch(newKey("1"), () -> {
                counted.jdbc.execute("call tries('a')");
                counted.jdbc.execute("call tries('b')");
            }));
            counted.clear();

            assertThat(plain).contains("xa start").doesNotContain("com_rollback");
            assertThat(Pattern.compile("com_rollback").matcher(calling).results())
                    .hasSize(2);
        }
    }
}
