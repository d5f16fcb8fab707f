package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.Race.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.RequiresNew;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.verification.support.MySqlServer;
import java.io.StringReader;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests which SQL the guard against lost updates refuses, what it costs, and that it breaks no statement. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OverwritesContract {

    private static final String READ = "select * from part where id = 1";
    private static final String WRITE = "update part set amount = 5 where id = 1";
    private static final String SALE = "update part set amount = amount - 1 where id = 1";

    private final StatementsService service;
    private final JdbcTemplate jdbc;
    private final JdbcTemplate other;
    private final Race race;

    OverwritesContract(StatementsService service) {
        this.service = service;
        this.jdbc = service.jdbc;
        this.other = service.plain("main");
        this.race = new Race(service);
        String columns =
                " (id int primary key, code varchar(9) unique, amount int, state varchar(9), seen timestamp(6) null)";
        Stream.of(service.plain("main"), service.plain("second"))
                .forEach(schema -> schema.execute("create table part" + columns));
        other.execute("create table private_part" + columns);
        other.execute("create table part_use (id int primary key, part int)");
        other.execute("create table part_sale (part int)");
        other.execute("create table tally (id int, amount int, version int)");
        other.execute("create view part_view as select id, amount, " + (service.postgres ? "random()" : "rand()")
                + " as luck from part");
        other.execute("create view plain_part as select id, amount from part");
        String sell = "update part set amount = amount - 1 where id = new.part";
        other.execute(
                service.postgres
                        ? "create function sell_part() returns trigger language plpgsql as 'begin " + sell
                                + "; return null; end';"
                                + " create trigger sell_part after insert on part_sale for each row execute function sell_part()"
                        : "create trigger sell_part after insert on part_sale for each row " + sell);
    }

    @BeforeEach
    void createRows() {
        Stream.of("part", "private_part", "part_use", "tally").forEach(table -> other.update("delete from " + table));
        other.update("insert into part (id, code, amount, state) values (1, 'a', 10, 'new'), (2, 'b', 20, 'new')");
        other.update("insert into private_part (id, amount) values (1, 10)");
        other.update("insert into part_use values (7, 1)");
        other.update("insert into tally values (1, 10, 1), (2, 20, 1), (3, 30, 1)");
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    private void inLocalTransaction(Runnable work) {
        service.local.executeWithoutResult(status -> work.run());
    }

    private void call(Runnable work) throws Exception {
        service.call(TestRules.CONVERSATION, () -> inLocalTransaction(work));
    }

    private Optional<Throwable> failureOf(Runnable work) {
        return Optional.ofNullable(catchThrowable(() -> call(work)));
    }

    /** Runs statements that are separated by semicolons, and fetches the results. Another transaction runs those after an exclamation mark. */
    private void run(String script) {
        for (String sql : script.split("; ", -1)) {
            if (sql.startsWith("!")) {
                other.update(sql.substring(1));
            } else if (sql.startsWith("select") || sql.startsWith("with")) {
                jdbc.queryForList(sql);
            } else {
                jdbc.update(sql);
            }
        }
    }

    private Optional<Throwable> duringUndecided(String first, Runnable second) throws Exception {
        StatementsService.Caller caller = service.new Caller();
        caller.call(() -> jdbc.update(first));
        return race.commitDuringWait(caller::commitAlone, () -> call(second));
    }

    private List<Integer> amounts() {
        return other.query("select amount from part order by id", (row, number) -> row.getInt(1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            select amount from part where id = 1                                        | update part set amount = 5 where id = 1
            select * from part order by id                                              | update part p set amount = 5 where p.id in (2, 1)
            select id, amount from part where code = 'a'                                | update part set id = 1, amount = 5 where id = 1
            select * from part where id = 1                                             | update part set amount = 5 where code = 'a'
            select amount from part where id = 1                                        | update part set amount = 5 where id = 1 and state = 'new'
            select * from part where id = 1                                             | update part set amount = 5 where id = 1 and amount > 0
            select * from part where id = 1                                             | update part set amount = 5, state = concat(state, 'x') where id = 1
            select * from part where state = 'new'                                      | delete from part where state = 'new'
            select u.part, p.amount from part_use u join part p on p.id = u.part        | update part set amount = 5 where id = 1
            select * from part where id = 1; select * from part where id = 2 for update | update part set amount = 5 where id = 1
            select * from part where id = 1                                             | update part set state = 'x' where id = 1; update part set amount = 5 where id = 1
            select * from part                                                          | update part set amount = 5 where id = 2; update part set amount = 5 where id = 1
            select * from part where id = 1                                             | insert into part_use values (8, 2); update part set amount = 5 where id = 1
            select * from part where id = 1                                             | insert into part_sale values (2); update part set amount = 5 where id = 1
            select * from part where id = 1                                             | update part set amount = 5, state = 'paid' where id = 1 and state = 'new'
            select * from plain_part where id = 1                                       | update plain_part set amount = 5 where id = 1
            """)
    void writeIsRefusedIfTheRowHasChangedSinceItsRead(String read, String write) {
        assertRefused(failureOf(() -> run(read + "; !" + SALE + "; " + write)));

        assertThat(amounts()).containsExactly(9, 20);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            select coalesce(amount, 0) from part where id = 1          | update part set amount = 5 where id = 1
            select sum(amount) from part                               | update part set amount = 5 where id = 1
            with p as (select * from part) select amount from p        | update part set amount = 5 where id = 1
            select amount from part where code = 'a'                   | update part set amount = 5 where id = 1
            select * from part                                         | update part set amount = 5 where id < 2
            select count(*) from part where id = 1 and amount = 10     | delete from part where id = 1
            """)
    void writeAfterAnUntraceableReadIsRefusedIfTheRowChangesDuringItsWait(String read, String write) throws Exception {
        assertRefused(duringUndecided(SALE, () -> run(read + "; " + write)));

        assertThat(amounts()).containsExactly(9, 20);
    }

    /** PostgreSQL compares the row's version with a snapshot, and InnoDB compares with that of the transaction. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            select coalesce(amount, 0) from part where id = 1      | update part set amount = 5 where id = 1
            with p as (select * from part) select amount from p    | update part set amount = 5 where id in (2, 1)
            select count(*) from part where id = 1 and amount = 10 | delete from part where id = 1
            """)
    void writeAfterAnUntraceableReadIsRefusedIfTheRowHasChangedSince(String read, String write) throws Exception {
        call(() -> run(WRITE));

        assertRefused(failureOf(() -> run(read + "; !" + SALE + "; " + write)));
        call(() -> run(read + "; " + SALE + "; " + write));
    }

    @Test
    void writeAfterAReadWithoutItsKeyIsRefusedIfTheRowHasChangedSince() throws Exception {
        String read = "select amount from spare where code = 7; ";
        String write = "update spare set amount = 5 where id = 1";
        other.execute("create table spare (id int primary key, code int, amount int)");
        call(() -> run("insert into spare values (1, 7, 0); update spare set amount = 10 where id = 1"));

        assertRefused(failureOf(() -> run(read + "!update spare set amount = 9 where id = 1; " + write)));

        call(() -> run(read + write));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                WRITE,
                "select * from part where id = 2; " + WRITE,
                "select * from part where code = 'b'; update part set amount = 5 where code = 'a'",
                "select state from part where id = 1; " + WRITE,
                READ + "; update part set state = 'sold', seen = now() where id = 1",
                READ + "; update part set state = 'sold', seen = now() where id = 1 and state = 'new'",
                "select exists (select * from part where id = 1); " + WRITE,
                READ + "; update part set amount = amount - 1, state = 'mine' where id = 1",
                READ + "; " + READ + " for update; " + WRITE,
                READ + "; update part set amount = 5 where id = 1 and amount = 10",
                READ
                        + "; update part set amount = 5 where id = 1 and state = 'gone'; insert into part_use values (8, 2)"
            })
    void writeThatLosesNothingCommits(String script) throws Exception {
        assertThat(duringUndecided(
                        "update part set amount = 9, seen = now(), state = state where id = 1", () -> run(script)))
                .isEmpty();
    }

    private String upsert(String amount) {
        return "insert into part (id, amount) values (?, ?) "
                + (service.postgres
                        ? "on conflict (id) do update set amount = " + amount.formatted("excluded.amount")
                        : "on duplicate key update amount = " + amount.formatted("values(amount)"));
    }

    @Test
    void upsertIsRefusedUnlessItComputesItsValue() throws Exception {
        assertRefused(failureOf(() -> {
            run(READ + "; !" + SALE);
            jdbc.update(upsert("%s"), 1, 5);
        }));

        assertThat(duringUndecided(SALE, () -> {
                    run(READ);
                    jdbc.update(upsert("part.amount + %s"), 1, 5);
                    jdbc.update(upsert("%s"), 3, 30);
                }))
                .isEmpty();
        assertThat(amounts()).containsExactly(13, 20, 30);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | !insert into part_use values (8, 1)
            2 | !insert into part_use values (8, 2)
            1 | !insert into part_use values (8, 1); update part set state = 'x' where id = 1
            """)
    void deleteOfARowThatWasAddedSinceTheReadIsRefused(int part, String steps) {
        String rows = " from part_use where part = " + part;

        assertRefused(failureOf(() -> run("select *" + rows + "; " + steps + "; delete" + rows)));
    }

    @Test
    void deleteOfRowsThatAreReplacedDuringItsWaitIsRefused() throws Exception {
        StatementsService.Caller first = service.new Caller();
        first.call(() -> run("delete from part_use where part = 1; insert into part_use values (7, 1), (8, 1)"));

        assertRefused(race.commitDuringWait(
                first::commitAlone,
                () -> call(() -> run("select * from part_use where part = 1; delete from part_use where part = 1"))));
    }

    @Test
    void changeOfOneOfSeveralEqualValuesIsRefused() {
        other.update("update part set amount = 10");

        assertRefused(failureOf(() ->
                run("select * from part where state = 'new'; !" + SALE + "; delete from part where state = 'new'")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select * from part_use where part = 1 limit 1",
                "select * from part_use where part = 1 and id < 8",
                "select distinct part from part_use where part = 1",
                "select count(*) from part_use where part = 1",
                "select * from part_use where part = 1; insert into part_use values (10, 1)",
                "select * from part_use where part = 1; update part_use set part = 1 where id = 9"
            })
    void singleCallerDeletesRowsThatItHasNotRead(String script) throws Exception {
        other.update("insert into part_use values (8, 1), (9, 2)");

        callAt(TransactionDefinition.ISOLATION_READ_COMMITTED, script + "; delete from part_use where part = 1");

        assertThat(other.queryForList("select * from part_use where part = 1")).isEmpty();
    }

    @Test
    void resultThatTheDriverTruncatesIsNoCount() throws Exception {
        JdbcTemplate limited = service.jdbc("main");
        limited.setMaxRows(1);

        call(() -> {
            limited.queryForList("select * from tally");
            assertThat(jdbc.update("delete from tally")).isEqualTo(3);
        });
    }

    private void callAt(int isolation, String script) throws Exception {
        TransactionTemplate local =
                new TransactionTemplate(Objects.requireNonNull(service.local.getTransactionManager()));
        local.setIsolationLevel(isolation);
        service.call(TestRules.CONVERSATION, () -> local.executeWithoutResult(status -> run(script)));
    }

    @Test
    void ownTriggerDoesNotHideAChangeDuringTheWait() throws Exception {
        StatementsService.Caller first = service.new Caller();
        first.call(() -> run(SALE));

        assertRefused(race.commitDuringWait(
                first::commitAlone,
                () -> callAt(
                        TransactionDefinition.ISOLATION_READ_COMMITTED,
                        READ + "; insert into part_sale values (2); " + WRITE)));
    }

    /** MySQL and MariaDB do not show such a user that the table has a trigger. */
    @Test
    void triggerIsNoConflictForAUserWhoMayOnlyWriteRows() throws Exception {
        assumeFalse(service.postgres);
        String schema = Objects.requireNonNull(service.schemas.get("main")).name();
        MySqlServer.shared()
                .execute("grant select, insert, update on " + schema + ".* to "
                        + Objects.requireNonNull(service.schemas.get("clerk")).user());
        call(() -> run(SALE));
        service.route = "clerk";
        JdbcTemplate clerk = service.jdbc("routing");
        TransactionTemplate local = service.local("routing");
        local.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);

        local.executeWithoutResult(status -> {
            clerk.queryForList("select * from " + schema + ".part where id = 1");
            clerk.update("insert into " + schema + ".part_sale values (1)");
            clerk.update("update " + schema + ".part set amount = 5 where id = 1");
        });

        assertThat(amounts()).containsExactly(5, 20);
    }

    @Test
    void plainRequestOverwritesItsOwnChangesAndATimeOfAnotherTransaction() throws Exception {
        service.new Caller().call(() -> run("update part set amount = 1 where id = 2"));

        LostUpdatesContract.inPlainRequest(() -> {
            run(READ + "; " + SALE + "; " + WRITE);
            run(READ);
            inLocalTransaction(() -> run("insert into part_sale values (1)"));
            run(WRITE);
            run(READ);
            assertThatCode(() -> call(() -> Race.elsewhere(() -> run(SALE)))).doesNotThrowAnyException();
            run(WRITE);
            run(READ + "; !update part set seen = now() where id = 1; update part set seen = now() where id = 1");
        });

        assertThat(amounts()).containsExactly(5, 20);
    }

    @Test
    void plainRequestRunsAsWithoutTheStarterWhileNothingIsUndecided() throws Exception {
        call(() -> run(SALE));

        LostUpdatesContract.inPlainRequest(() -> run(READ + "; !" + SALE + "; " + WRITE));

        assertThat(amounts()).containsExactly(5, 20);
    }

    @Test
    void writersOfDifferentColumnsBothSetTheTime() throws Exception {
        assertThat(duringUndecided("update part set amount = 9, seen = now() where id = 1", () -> {
                    run(READ);
                    jdbc.update(
                            "update part set state = ?, seen = ? where id = ?",
                            "sold",
                            Timestamp.from(Instant.now()),
                            1);
                }))
                .isEmpty();

        assertThat(other.queryForList("select id from part where amount = 9 and state = 'sold'"))
                .hasSize(1);
    }

    @Test
    void rowThatChangesBetweenTheReadsOfTwoRowsIsWritten() throws Exception {
        TransactionTemplate readCommitted =
                new TransactionTemplate(Objects.requireNonNull(service.local.getTransactionManager()));
        readCommitted.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
        String script = "select * from part where id = 2; !" + SALE + "; " + READ + "; ";

        service.call(TestRules.CONVERSATION, () -> readCommitted.executeWithoutResult(status -> run(script + WRITE)));
        Throwable failure = catchThrowable(() -> service.call(
                TestRules.CONVERSATION,
                () -> readCommitted.executeWithoutResult(status -> run(script + "!" + SALE + "; " + WRITE))));

        assertRefused(Optional.ofNullable(failure));
        assertThat(amounts()).containsExactly(3, 20);
    }

    @Test
    void lockOfAJoinedTableDoesNotHideAConflict() {
        assumeTrue(service.postgres, "MariaDB locks all tables of a join");

        assertRefused(failureOf(
                () -> run("select p.id, p.amount from part_use u join part p on p.id = u.part for update of u; !" + SALE
                        + "; " + WRITE)));
    }

    static Stream<TransactionRules> rules() {
        return Stream.of(TestRules.CONVERSATION, TestRules.EARLY_PREPARE);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void readOfAnEarlierCallCounts(TransactionRules rules) throws Exception {
        StatementsService.Caller caller = service.new Caller(rules);
        caller.call(() -> run(READ));
        other.update(SALE);

        assertRefused(Optional.ofNullable(
                catchThrowable(() -> caller.call(() -> inLocalTransaction(() -> run(WRITE))))));
    }

    @Test
    void commitBetweenTwoCallsIsNotLost() throws Exception {
        StatementsService.Caller caller = service.new Caller();
        caller.call(() -> inLocalTransaction(
                () -> run("select * from part where id = 2; update part set amount = 19 where id = 2")));
        other.update(SALE);

        Throwable failure = catchThrowable(() -> caller.call(() -> inLocalTransaction(this::sell)));
        caller.commitAlone();

        // At REPEATABLE READ, the second call reads the snapshot of the first.
        assertThat(failure != null && Race.isRefusal(failure)).isEqualTo(!service.postgres);
        assertThat(amounts()).containsExactly(service.postgres ? 8 : 9, 19);
    }

    private void sell() {
        Integer amount = jdbc.queryForObject("select amount from part where id = ?", Integer.class, 1);
        jdbc.update("update part set amount = ? where id = ?", Objects.requireNonNull(amount) - 1, 1);
    }

    @Test
    void statementsWithoutALocalTransactionAreGuarded() throws Exception {
        StatementsService.Caller first = service.new Caller();
        first.call(this::sell);

        assertRefused(
                race.commitDuringWait(first::commitAlone, () -> service.call(TestRules.CONVERSATION, this::sell)));
    }

    @Test
    void plainTransactionOnAnotherTableRunsAsWithoutTheStarter() {
        inLocalTransaction(() -> run(
                "select * from private_part; !update private_part set amount = 9; update private_part set amount = 5"));

        assertThat(other.queryForObject("select amount from private_part", Integer.class))
                .isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                READ + "; " + SALE + "; " + WRITE,
                READ + "; update part set amount = 7 where code = 'a'; " + WRITE,
                READ + "; update part set amount = 7 where id < 2; " + WRITE,
                READ + "; update plain_part set amount = 7 where id = 1; " + WRITE,
                READ + "; insert into part_sale values (1); " + WRITE,
                READ + "; delete from part where id = 1; insert into part (id, amount) values (1, 7); " + WRITE,
                "select * from plain_part; " + SALE + "; update plain_part set amount = 5 where id = 1",
                "select * from part_view; update part_view set amount = 5 where id = 1",
                "select amount + 1 as amount from part where id = 1; " + WRITE,
                "select * from part where id = 2; update part set amount = 5 where state = 'new' and id < 2",
                "select u.part as id, p.amount from part_use u left join part p on p.id = u.part and p.amount < 0; "
                        + WRITE,
                "savepoint a; " + SALE + "; " + READ + "; rollback to savepoint a; " + WRITE
            })
    void singleCallerIsNotRefused(String script) throws Exception {
        assumeTrue(
                service.postgres || !script.contains("part_view"), "MySQL cannot update a view with a random column");

        for (int isolation :
                List.of(TransactionDefinition.ISOLATION_DEFAULT, TransactionDefinition.ISOLATION_READ_COMMITTED)) {
            createRows();
            callAt(isolation, script);

            assertThat(amounts()).containsExactly(5, 20);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {SALE, "insert into part_sale values (1)"})
    void ownInnerTransactionIsNoConflict(String inner) throws Exception {
        Runnable program = () -> {
            run(READ);
            runIndependently(inner);
            run(READ + "; " + WRITE);
        };

        call(program);
        inLocalTransaction(program);

        assertThat(amounts()).containsExactly(5, 20);
    }

    private void runIndependently(String sql) {
        BranchScope.current()
                .ifPresent(scope ->
                        scope.setPolicy(new ScopePolicy(true, RequiresNew.Mode.INDEPENDENT, Signatures.NONE), false));
        service.bean(StatementsService.Methods.class).requiresNew(() -> run(sql));
    }

    @Test
    void innerTransactionOnAnotherTableDoesNotHideAConflict() {
        assertRefused(failureOf(() -> {
            run(READ + "; !" + SALE);
            runIndependently("insert into part_use values (8, 2)");
            run(WRITE);
        }));
    }

    @Test
    void rowOfAnotherTenantIsNoConflict() throws Exception {
        JdbcTemplate routed = service.jdbc("routing");
        service.plain("second").update("insert into part (id, amount) values (1, 77)");

        service.call(TestRules.CONVERSATION, () -> {
            routed.queryForList(READ);
            service.route = "second";
            routed.update(WRITE);
        });

        assertThat(service.plain("second").update("delete from part where amount = 5"))
                .isOne();
    }

    @Test
    void rowOfATenantThatAWrapperChoosesIsNoConflict() throws Exception {
        JdbcTemplate switching = service.jdbc("switching");
        Runnable copy = () -> {
            service.route = "main";
            switching.queryForList(READ);
            service.route = "second";
            switching.update(WRITE);
        };
        service.plain("second").update("insert into part (id, amount) values (1, 77)");

        service.call(TestRules.CONVERSATION, copy::run);
        service.plain("second").update("update part set amount = 77");
        service.new Caller().call(() -> run("update part set amount = 1 where id = 2"));
        LostUpdatesContract.inPlainRequest(copy);

        assertThat(service.plain("second").update("delete from part where amount = 5"))
                .isOne();
    }

    /** PostgreSQL's driver changes its protocol after the fifth execution of a statement, which the read reaches before the check. */
    @Test
    void unchangedValuesOfAnyTypeAreNoConflict() throws Exception {
        String values = service.postgres
                ? "1.1::float4 a, 1e20::float8 b, 'NaN'::numeric c, 1.50 d, now() e, localtimestamp f, current_time g, localtime h,"
                        + " '0001-01-01'::date i, 'infinity'::timestamp j, array[1, 2] k, array['x'] l, '{\"a\": 1}'::jsonb m,"
                        + " gen_random_uuid() n, '\\x01'::bytea o, point(1, 2) p, 1000::money q, interval '1 day' r, b'101' s, true t,"
                        + " '<a/>'::xml u, 'x'::char(3) v, '24:00'::time w, '0001-01-01'::timestamp x, null::int y"
                : "cast(1.2345678 as float) a, 1e20 b, 1.50 c, now(6) d, curtime(3) e, date '0001-01-01' f, time '100:00:00' g,"
                        + " json_object('a', 1) h, x'01' i, point(1, 2) j, 18446744073709551615 k";
        other.execute("create table typed_part as select 1 as id, " + values.replaceAll(" (\\w)(,|$)", " as $1$2"));

        call(() -> {
            for (int round = 0; round < 7; round++) {
                jdbc.query("select * from typed_part where id = ?", OverwritesContract::fetchAsText, 1);
            }
            jdbc.update("delete from typed_part where id = ?", 1);
        });

        assertThat(other.queryForList("select id from typed_part")).isEmpty();
    }

    private static void fetchAsText(ResultSet row) throws SQLException {
        for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
            row.getString(column);
        }
    }

    @Test
    void refusedBatchAppliesNothingAndIsEmptyAfterwards() throws Exception {
        call(() -> {
            run("select * from part; !" + SALE);
            jdbc.execute("update part set amount = ? where id = ?", (PreparedStatement batch) -> {
                for (int id : List.of(2, 1)) {
                    batch.setInt(1, 5);
                    batch.setInt(2, id);
                    batch.addBatch();
                }
                assertRefused(Optional.ofNullable(catchThrowable(batch::executeBatch)));
                assertThat(batch.executeBatch()).isEmpty();
                return true;
            });
        });

        assertThat(amounts()).containsExactly(9, 20);
    }

    @Test
    void streamsAreSentOnce() throws Exception {
        call(() -> {
            run(READ);
            assertThat(jdbc.update("update part set state = ? where id = 1 and code = ?", statement -> {
                        statement.setCharacterStream(1, new StringReader("read"));
                        statement.setCharacterStream(2, new StringReader("a"));
                    }))
                    .isOne();
        });

        assertThat(other.queryForList("select id from part where state = 'read'"))
                .hasSize(1);
    }

    @Test
    void functionInAConditionIsCalledOnce() throws Exception {
        call(() -> run(
                "select * from tally where id = 1; update tally set amount = 5 where id = 1 and add_item('once') = 1"));

        assertThat(service.committed("main")).containsExactly("once");
    }

    @Test
    void checkThatPostgresRejectsLeavesTheStatementAlone() throws Exception {
        assumeTrue(service.postgres);
        other.execute("""
                revoke update on part_use from clerk;
                create view part_total as select id, sum(amount) as amount from part group by id;
                create rule spread as on update to part_total do instead update part set amount = new.amount where id = old.id""");
        JdbcTemplate routed = service.jdbc("routing");

        call(() -> run("select * from part_total; update part_total set amount = 5 where id = 1"));
        service.route = "clerk";
        service.call(TestRules.CONVERSATION, () -> {
            routed.queryForList("select * from public.part_use");
            routed.update("delete from public.part_use where id = 7");
        });

        assertThat(amounts()).containsExactly(5, 20);
        assertThat(other.queryForList("select * from part_use")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | select * from tally where id = 1                        | update tally set amount = amount - 1 where id = 1
            0 | select * from tally where id = 1                        | update tally set amount = 5, version = 2 where id = 1 and version = 1
            0 | select * from tally where id = 1                        | delete from tally where id = 1 and version = 1
            0 | select * from tally where id in (1, 2) for update       | update tally set amount = 5 where id = 1
            0 | select * from tally where id = 1 for update             | delete from tally where id = 1
            0 | select * from tally; select * from tally for update     | update tally set amount = 5 where id = 1
            0 | select id from tally where id = 1 for update; select amount from tally where id = 1 | update tally set amount = 5 where id = 1
            0 | select id from tally where amount > 0; select * from tally where id = 1 for update  | update tally set amount = 5 where id = 1
            0 | select * from tally where id = 2                        | update tally set amount = 5 where id = 1
            1 | select * from tally where id = 1                        | update tally set amount = 5 where id = 1
            1 | select * from tally where id = 1                        | update tally set amount = 5 where id = 1; update tally set amount = 6 where id = 1
            1 | select * from tally                                     | delete from tally where id in (1, 2, 3)
            """)
    void costsQueries(int expected, String read, String writes) throws Exception {
        call(() -> {
            run(read);
            assertThat(countChecks(writes.split(";", -1).length, () -> run(writes)))
                    .isEqualTo(expected);
        });
    }

    @Test
    void batchCostsOneQuery() throws Exception {
        List<Object[]> rows = Stream.of(1, 2, 3).map(id -> new Object[] {id}).toList();
        call(() -> {
            run("select * from tally");
            assertThat(countChecks(3, () -> jdbc.batchUpdate("update tally set amount = 5 where id = ?", rows)))
                    .isOne();
        });
    }

    @Test
    void readOfAPlainTransactionCostsNoFurtherQuery() throws Exception {
        call(() -> run("update tally set amount = 5 where id = 1"));

        inLocalTransaction(() ->
                assertThat(countChecks(0, () -> run("select * from tally"))).isOne());
    }

    /** Returns the queries that the server counts during the work. On PostgreSQL, each statement scans {@code tally} once, also a write. */
    private int countChecks(int writes, Runnable work) {
        String counter = service.postgres
                ? "select seq_scan as value from pg_stat_xact_user_tables where relname = 'tally'"
                : "show session status like 'Com_select'";
        IntSupplier count =
                () -> Objects.requireNonNull(jdbc.queryForObject(counter, (row, number) -> row.getInt("value")));
        int before = count.getAsInt();
        work.run();
        return count.getAsInt() - before - (service.postgres ? writes : 0);
    }
}
