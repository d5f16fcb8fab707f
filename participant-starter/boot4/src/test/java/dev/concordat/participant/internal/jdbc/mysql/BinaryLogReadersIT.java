package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.NeedsLocalMySql;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/** Connects readers of the binary log, before and after a service starts whose user has the manual's grants. */
@Tag("slow")
@Tag("mysql")
@NeedsLocalMySql
@ExtendWith(OutputCaptureExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BinaryLogReadersIT {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final String ASYNCHRONOUS = "concordat.participant.asynchronous-replicas=allow";
    private static final String READERS = "concordat.participant.allowed-binary-log-readers=";

    @AutoClose
    private final LocalMySql server = LocalMySql.start("--server-id=1", "--log-bin", "--sync-binlog=1");

    @AutoClose
    private final StubCoordinator coordinator = new StubCoordinator();

    private final Database database = server.createDatabase();
    private final JdbcTemplate admin = new JdbcTemplate(JdbcFixture.dataSource(server.admin()));

    @BeforeAll
    void createAccounts() {
        server.execute(
                "grant process on *.* to " + database.user(),
                "create table " + database.name() + ".note (text varchar(100))",
                "create user follower, capture",
                "grant replication slave on *.* to follower, capture");
    }

    /** The server notices a closed connection only when it sends an event. */
    @AfterEach
    void endReaders() {
        endSessionsOf("follower");
        endSessionsOf("capture");
    }

    private void endSessionsOf(String account) {
        String sessions = "select id from information_schema.processlist where user = '" + account + "'";
        await().atMost(LIMIT).ignoreExceptions().until(() -> {
            List<?> ids = admin.queryForList(sessions, Long.class);
            ids.forEach(id -> admin.execute("kill " + id));
            return ids.isEmpty();
        });
    }

    private BinaryLogReader replica() throws IOException {
        return new BinaryLogReader(server.port(), "follower", 2, true);
    }

    /** Like Debezium and mysqlbinlog, it does not register as a replica. */
    private BinaryLogReader capture() throws IOException {
        return new BinaryLogReader(server.port(), "capture", 3, false);
    }

    private MySqlService start(Database on, String... properties) {
        return new MySqlService(coordinator, Map.of("orders", on), properties);
    }

    private static List<BranchKey> write(MySqlService service, String text) {
        return service.call(() -> service.execute("orders", "insert into note values ('" + text + "')"));
    }

    private static void awaitRefusal(MySqlService service, String... texts) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(catchThrowable(() -> service.send(Order.ABORT, write(service, "a"))))
                        .hasMessageContainingAll(texts));
    }

    @Test
    void aReaderSeesAnAbortedWriteAndStopsTheStartUnlessItsAccountIsListed() throws IOException {
        try (BinaryLogReader reader = capture()) {
            try (MySqlService service = start(database, ASYNCHRONOUS, READERS + "capture")) {
                service.send(Order.ABORT, write(service, "never committed"));
                reader.readUntil("never committed");
            }

            assertThatThrownBy(() -> start(database, ASYNCHRONOUS).close())
                    .hasStackTraceContaining("can publish aborted writes");
        }
    }

    /** MySQL shows the registered replicas only to a user with REPLICATION SLAVE. */
    @Test
    void aReaderThatJoinsAnAllowedReplicaStopsNewBranchesUntilItLeaves() throws IOException {
        String listed = READERS + (server.isMariaDb() ? "" : "follower");
        try (BinaryLogReader replica = replica();
                MySqlService service = start(database, ASYNCHRONOUS, listed)) {
            List<BranchKey> prepared = write(service, "prepared earlier");

            try (BinaryLogReader reader = capture()) {
                awaitRefusal(service, "can publish aborted writes", READERS + "capture,follower");
                service.send(Order.COMMIT, prepared);
                service.execute("orders", "insert into note values ('outside')");
            }
            endSessionsOf("capture");

            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .untilAsserted(() -> service.send(Order.COMMIT, write(service, "accepted")));
        }
        assertThat(admin.queryForList("select text from " + database.name() + ".note", String.class))
                .contains("prepared earlier", "outside", "accepted");
    }

    @Test
    void aRegisteredReplicaIsNoReaderUnlessOtherAccountsAreListed() throws IOException {
        Database seeing = server.createDatabase();
        server.execute(
                "grant process" + (server.isMariaDb() ? "" : ", replication slave") + " on *.* to " + seeing.user());

        try (BinaryLogReader replica = replica()) {
            assertThatThrownBy(() -> start(seeing).close()).hasStackTraceContaining("so they are asynchronous");
            start(seeing, ASYNCHRONOUS).close();
            assertThatThrownBy(() ->
                            start(seeing, ASYNCHRONOUS, READERS + "backup").close())
                    .hasStackTraceContaining("can publish aborted writes");
        }
    }

    @Test
    void aUserWhoCannotSeeReadersIsWarned(CapturedOutput output) {
        start(database).close();
        assertThat(output).doesNotContain("readers of the binary log");

        start(server.createDatabase()).close();
        assertThat(output).contains("readers of the binary log");
    }

    @Test
    void aServerThatStopsFlushingRefusesNewBranches() {
        try (MySqlService service = start(database)) {
            server.execute("set global innodb_flush_log_at_trx_commit = 2", "set global sync_binlog = 0");

            awaitRefusal(service, "innodb_flush_log_at_trx_commit is 2", "sync_binlog is 0");
        } finally {
            server.execute("set global innodb_flush_log_at_trx_commit = 1", "set global sync_binlog = 1");
        }
    }
}
