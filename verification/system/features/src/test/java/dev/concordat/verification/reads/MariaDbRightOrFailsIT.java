package dev.concordat.verification.reads;

import static dev.concordat.verification.reads.ReadingService.pool;
import static dev.concordat.verification.site.SharedServers.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.NeedsLocalMySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests what a read may query on MariaDB, its session state, and replicas. */
@Tag("slow")
class MariaDbRightOrFailsIT extends RightOrFailsCases {

    private final MySqlServer server = MySqlServer.shared();

    @Override
    Database createDatabase() {
        return server.createDatabase();
    }

    @Override
    Database createReader(Database owner, boolean identifies) {
        String user = owner.name() + "_reader";
        server.execute(
                "create user " + user + " identified by 'reader'",
                "grant select on " + owner.name() + (identifies ? ".*" : ".wallet") + " to " + user);
        return new Database(owner.name(), owner.url(), user, "reader");
    }

    /** A second pool of the same database and user, which has no snapshot connections of its own. */
    @Override
    void addBeans(GenericApplicationContext context) {
        context.registerBean(
                "tenant",
                DataSource.class,
                () -> new DriverManagerDataSource(database.url(), database.user(), database.password()) {
                    @Override
                    public Connection getConnection() throws SQLException {
                        Connection connection = super.getConnection();
                        try (Statement statement = connection.createStatement()) {
                            statement.execute(
                                    "set time_zone = '+05:00', sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES', div_precision_increment = 1,"
                                            + " group_concat_max_len = 4, collation_connection = utf8mb4_bin, @tenant = 'north', @rate = 1.5, @raw = x'ff00'");
                        }
                        return connection;
                    }
                });
    }

    @BeforeAll
    void createObjects() {
        String other = database.name() + "_other";
        server.execute(
                "set global log_bin_trust_function_creators = 1",
                "create database " + other,
                "grant all on " + other + ".* to " + database.user());
        Schemas.migrate(
                database,
                "create table note (id int, body text, day date, fulltext (body))",
                "create table rate (percent int) engine = MyISAM",
                "create table " + other + ".cache (n int) engine = memory",
                "create view cached as select * from " + other + ".cache",
                "create view found as select id from note where match (body) against ('word')",
                "create view rich as with w as (select * from wallet) select balance, year(now()) y from w where balance > 0",
                "create sequence counter",
                "create function tenant() returns text return @tenant",
                "create function bump() returns int begin set @n = 1; return 1; end",
                "create function rated() returns int reads sql data return (select max(percent) from rate)",
                "create function total() returns bigint reads sql data begin declare n decimal(10, 0);"
                        + " select sum(balance) into n from wallet; if (n < 0) then set n = 0; end if; return (n); end");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            select id from note where match (body) against ('word')           | match(...)
            select id from note where match body against ('word')             | against(...)
            select * from found                                               | in view
            select * from OTHER.cache                                         | only InnoDB
            select * from cached                                              | only InnoDB
            select * from wallet use index for order by (primary), rate       | only InnoDB
            select * from {oj rate left outer join wallet on true}            | only InnoDB
            select * from (wallet, (`rate`))                                  | only InnoDB
            select (select 1 from /*! rate */)                                | only InnoDB
            select rated()                                                    | only InnoDB
            select * from counter                                             | only InnoDB
            select table_rows from information_schema.tables                  | only InnoDB
            select previous value for counter                                 | previous value for
            select lastval(counter)                                           | lastval(...)
            select last_insert_id()                                           | last_insert_id(...)
            select release_all_locks()                                        | release_all_locks(...)
            select uuid_short()                                               | uuid_short(...)
            select @@global.gtid_binlog_pos                                   | @@global.gtid_binlog_pos
            select bump()                                                     | assignment
            show table status                                                 | not a plain query
            """)
    void queryThatIsNotKnownToBeVersionedFailsTheRead(String sql, String message) {
        assertRejected(sql.replace("OTHER", database.name() + "_other"), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select balance from rich",
                "select total()",
                "select trim(leading ('0') from substring(balance from 1 for (3))) from wallet",
                "select w.balance rate from wallet w left join note n on (n.id = w.id) where extract(year from now()) > 0 and w.id in (1, 2)",
                "with recursive c (n) as (select 1 union all select n + 1 from c where n < 2) select max(balance) from c, wallet",
                "(select cast(sum(balance) over (order by id) as decimal(9, 0)) from (select * from wallet) d limit 1)",
                "select balance from wallet, json_table('[1]', '$[*]' columns (n int path '$')) j where 'for update' <> '' -- into",
                "select coalesce((select balance from wallet), 0) from dual where not exists (select 1 from note)"
            })
    void plainQueryReadsTheSnapshot(String sql) throws Exception {
        assertThat(service.read(() -> {
                    setBalance(7);
                    return jdbc.queryForObject(sql, Long.class);
                }))
                .isEqualTo(100);
    }

    @Test
    void queryHasTheSessionStateOfItsOwnPool() throws Exception {
        String sql =
                "select concat(from_unixtime(0)) t, 'a' || 'b' m, 1 / 3 d, 'a' = 'A' c, @tenant v, tenant() f, @rate * 2 r, hex(@raw) h,"
                        + " (select group_concat('abcdef')) g";
        List<Map<String, Object>> plain = List.of(service.jdbc("tenant").queryForMap(sql), jdbc.queryForMap(sql));

        assertThat(plain).doesNotHaveDuplicates();
        assertThat(service.read(() -> List.of(service.jdbc("tenant").queryForMap(sql), jdbc.queryForMap(sql))))
                .isEqualTo(plain);
    }

    @Test
    void queryIsInspectedInTheSqlModeOfItsPool() {
        assertThatThrownBy(
                        () -> service.read(() -> service.jdbc("tenant").queryForList("select '\\' from \"rate\" -- '")))
                .hasMessageContaining("only InnoDB");
    }

    @Test
    void exchangedPartitionFailsTheRead() {
        execute(
                database,
                "create table log (n int) partition by hash (n) partitions 1",
                "create table log_new (n int)");

        assertChangeFailsTheRead("select * from log", "alter table log exchange partition p0 with table log_new");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void missingRightToListReplicationChannelsIsLoggedOnlyOnce(CapturedOutput output) throws Exception {
        service.read(() -> balance(jdbc));
        int logged = output.length();

        service.read(() -> balance(jdbc));

        assertThat(output.toString().substring(logged)).doesNotContain("Access denied");
    }

    @Test
    void newTableIsReadWhileOtherStatementsRunUnlessOneIsDdl() throws Exception {
        execute(
                database,
                "create table stock (n int)",
                "create table draft (n int)",
                "rename table draft to stock_new");
        // These reads sample the server while it is idle.
        for (int i = 0; i < 5; i++) {
            service.read(() -> balance(jdbc));
        }
        try (Connection filler = database.connect();
                Statement fill = filler.createStatement()) {
            filler.setAutoCommit(false);
            fill.execute("insert into stock_new values (1)");
            CompletableFuture<?> query = startBlocked("select * from stock_new for update");
            for (String table : List.of("fresh_a", "fresh_b", "fresh_c")) {
                execute(database, "create table " + table + " (n int)");
                assertThat(service.read(() -> jdbc.queryForList("select * from " + table)))
                        .isEmpty();
            }

            CompletableFuture<?> rename = startBlocked("rename table stock to stock_old, stock_new to stock");
            assertThatThrownBy(() -> service.read(() -> {
                        filler.commit();
                        CompletableFuture.allOf(query, rename).join();
                        return jdbc.queryForList("select * from stock");
                    }))
                    .hasMessageContaining("after the snapshot was taken");
        }
    }

    @Test
    void newTableIsReadInTheNextSecondAlthoughTheServerStaysBusyAfterDdl() throws Exception {
        try (Connection holder = database.connect();
                Statement lock = holder.createStatement()) {
            holder.setAutoCommit(false);
            lock.execute("update wallet set balance = 7");
            CompletableFuture<?> query = startBlocked("select * from wallet for update");
            Schemas.migrate(database, "create view one as select 1", "create table loan (rate int)");

            assertThat(service.read(() -> jdbc.queryForList("select * from loan")))
                    .isEmpty();

            holder.rollback();
            query.join();
        }
    }

    private CompletableFuture<?> startBlocked(String sql) {
        CompletableFuture<?> result =
                CompletableFuture.runAsync(() -> execute(database, sql), Thread.ofPlatform()::start);
        String waiting = "select id from information_schema.processlist where info = '" + sql + "'";
        await().until(() -> !SharedServers.query(database, waiting).isEmpty());
        return result;
    }

    /** The copy has the primary's id and accepts writes. Its channel is stopped, so that it lags. */
    @Test
    @NeedsLocalMySql
    void replicaWithoutReadOnlyFailsTheRead() throws Exception {
        try (LocalMySql replica = LocalMySql.start()) {
            Database copy = replica.createDatabase(database.name());
            execute(copy, "create table wallet as select 1 as balance");
            ReadingService.start(
                            "copy",
                            coordinator.url(),
                            context -> context.registerBean("main", DataSource.class, () -> pool(copy)))
                    .close();
            execute(
                    copy,
                    "update concordat_identity set id = '"
                            + SharedServers.query(database, "select id from concordat_identity")
                                    .get(0) + "'");
            try (ReadingService both = ReadingService.start("both", coordinator.url(), context -> {
                context.registerBean("replica", DataSource.class, () -> pool(copy));
                context.registerBean("main", DataSource.class, () -> pool(database), bean -> bean.setPrimary(true));
            })) {
                assertThatThrownBy(() -> both.read(() -> balance(both.jdbc("replica"))))
                        .isInstanceOf(BranchRefusedException.class)
                        .hasMessageContaining("two servers");

                replica.execute("set global gtid_slave_pos = '0-7-1'");
                assertThat(both.read(() -> balance(both.jdbc("main")))).isEqualTo(100);
                assertThatThrownBy(() -> both.read(() -> balance(both.jdbc("replica"))))
                        .hasMessageContaining("replica");
            }
            replica.execute(
                    "set global gtid_slave_pos = ''",
                    "change master to master_host = '127.0.0.1', master_port = " + server.port(),
                    "grant replica monitor on *.* to " + copy.user());
            try (ReadingService alone = ReadingService.start(
                    "alone",
                    coordinator.url(),
                    context -> context.registerBean("replica", DataSource.class, () -> pool(copy)))) {
                assertThatThrownBy(() -> alone.read(() -> balance(alone.jdbc("replica"))))
                        .hasMessageContaining("replication channel");
            }
        }
    }
}
