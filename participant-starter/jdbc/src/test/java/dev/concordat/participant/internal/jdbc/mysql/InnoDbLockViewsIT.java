package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.lockwait.LockViews.Observation;
import dev.concordat.participant.internal.jdbc.lockwait.StatementWait;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.TcpRelay;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Compares what the lock views yield with the waits that really exist. */
@Tag("mysql")
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class InnoDbLockViewsIT {

    private static final String WRITE = "update item set n = n + 1 where id = 1";
    private static final Duration LIMIT = Duration.ofSeconds(40);

    private final MySqlServer server = MySqlServer.shared();
    private final Database database = server.grantLockViews(server.createDatabase());
    private final List<Connection> connections = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final InnoDbLockViews views = views(database);

    private record Session(JdbcTemplate jdbc, StatementWait branch) {
        long id() {
            return branch.backend();
        }
    }

    InnoDbLockViewsIT() throws SQLException {
        session("create table item (id int primary key, n int)", "insert into item values (1, 0), (2, 0)");
    }

    @AfterEach
    void close() throws SQLException {
        threads.shutdownNow();
        for (Connection connection : connections) {
            connection.abort(Runnable::run);
        }
    }

    private SingleConnectionDataSource connect(Database target) throws SQLException {
        Connection connection = target.connect();
        connections.add(connection);
        return new SingleConnectionDataSource(connection, true);
    }

    private InnoDbLockViews views(Database target) throws SQLException {
        MySqlDatabase reader = new MySqlDatabase(connect(target));
        reader.jdbc().execute("set session transaction isolation level read committed");
        return new InnoDbLockViews(reader, new LockViewAccess(reader, true));
    }

    private Session session(String... statements) throws SQLException {
        JdbcTemplate jdbc = new JdbcTemplate(connect(database));
        long id = Objects.requireNonNull(jdbc.queryForObject("select connection_id()", Long.class));
        List.of(statements).forEach(jdbc::execute);
        BranchKey key = new BranchKey(TransactionId.of(id, new byte[TransactionId.RANDOM_BYTES]), new BranchId("1"));
        return new Session(jdbc, new StatementWait(key, id, Duration.ZERO));
    }

    private Future<?> write(Session session) {
        return threads.submit(() -> session.jdbc().execute(WRITE));
    }

    private Session waiter() throws SQLException {
        Session session = session("begin");
        var unused = write(session);
        return session;
    }

    private static Observation observe(InnoDbLockViews reader, Session session) {
        return reader.observe(List.of(session.branch()), true).orElse(Observation.NONE);
    }

    private static void assertBlockers(InnoDbLockViews reader, Session waiter, Long... blockers) {
        Observation observed = await().atMost(LIMIT)
                .until(() -> observe(reader, waiter), found -> !found.waits().isEmpty());
        assertThat(observed.blockingSessions()).isEqualTo(Map.of(waiter.id(), List.of(blockers)));
    }

    @Test
    void everyWaiterInAQueueWaitsOnlyForItsHead() throws SQLException {
        Session holder = session("begin", WRITE);

        for (int position = 0; position < 3; position++) {
            assertBlockers(views, waiter(), holder.id());
        }
    }

    @Test
    void preparedBlockerIsNotMistakenForTheNextTransactionOfItsSession() throws SQLException {
        String xid = "'" + database.name() + "'";
        Session former = session("xa start " + xid, WRITE, "xa end " + xid);
        former.jdbc()
                .execute((server.isMariaDb() ? "set statement pseudo_slave_mode = 1 for " : "") + "xa prepare " + xid);
        try {
            former.jdbc().execute("begin");
            former.jdbc().execute("update item set n = 1 where id = 2");

            assertBlockers(views, waiter());
            assertBlockers(views, waiter());
        } finally {
            server.execute("xa rollback " + xid);
        }
    }

    @Test
    void endedWaitIsNotReportedWhileAnotherToolKeepsTheViewsStale() throws Exception {
        Session tool = session();
        Session holder = session("begin", WRITE);
        Session waiter = session("begin");
        Future<?> written = write(waiter);
        assertBlockers(views, waiter, holder.id());
        threads.execute(() -> {
            while (!threads.isShutdown()) {
                tool.jdbc().execute("select count(*) from information_schema.innodb_trx");
            }
        });
        await().atMost(LIMIT)
                .until(() -> views.observe(List.of(waiter.branch()), true).isEmpty());

        holder.jdbc().execute("commit");
        written.get();

        assertThat(observe(views, waiter).waits()).isEmpty();
    }

    @Test
    void eightInstancesDoNotKeepTheViewsStaleForEachOther() throws SQLException {
        Session holder = session("begin", WRITE);
        Session waiter = session("begin");
        Set<InnoDbLockViews> sawTheWait = ConcurrentHashMap.newKeySet();
        for (int instance = 0; instance < 8; instance++) {
            InnoDbLockViews reader = views(database);
            threads.execute(() -> {
                while (!threads.isShutdown()) {
                    if (observe(reader, waiter).blockingSessions().containsValue(List.of(holder.id()))) {
                        sawTheWait.add(reader);
                    }
                }
            });
        }

        var unused = write(waiter);

        await().atMost(LIMIT).untilAsserted(() -> assertThat(sawTheWait).hasSize(8));
    }

    @Test
    void missingGrantsAreLoggedOnceAsStatementsThatSuffice(CapturedOutput output) throws SQLException {
        Database restricted = server.createDatabase();
        Session holder = session("begin", WRITE);
        Session waiter = waiter();
        InnoDbLockViews denied = views(restricted);

        assertThat(List.of(observe(denied, waiter), observe(denied, waiter))).containsOnly(Observation.NONE);

        assertThat(output).containsOnlyOnce("GRANT PROCESS ON *.* TO `" + restricted.user() + "`");
        Pattern.compile("GRANT [^;]+`" + restricted.user() + "`[^;]+")
                .matcher(output.getAll())
                .results()
                .forEach(grant -> server.execute(grant.group()));
        assertBlockers(views(restricted), waiter, holder.id());
    }

    @ParameterizedTest
    @EnumSource(MySqlDriver.class)
    void proxyWithItsOwnSessionIdsIsLoggedOnceAndNoWaitIsReported(MySqlDriver driver, CapturedOutput output)
            throws SQLException {
        session("begin", WRITE);
        Session waiter = waiter();
        await().atMost(LIMIT).until(() -> !observe(views, waiter).waits().isEmpty());
        try (TcpRelay proxy = TcpRelay.to(TcpRelay.loopback(server.port()), connection -> new Renumbering())) {
            InnoDbLockViews proxied = views(proxy.route(driver.of(database)));

            assertThat(List.of(observe(proxied, waiter), observe(proxied, waiter)))
                    .containsOnly(Observation.NONE);
        }

        assertThat(output).containsOnlyOnce("end only at the lock timeout").contains("a proxy gives its connections");
    }

    @ParameterizedTest
    @EnumSource(MySqlDriver.class)
    void theListOfSessionsReportsAProxyWithItsOwnIds(MySqlDriver driver) throws SQLException {
        try (TcpRelay proxy = TcpRelay.to(TcpRelay.loopback(server.port()), connection -> new Renumbering());
                Connection proxied = proxy.route(driver.of(database)).connect();
                Connection direct = driver.of(database).connect()) {
            assertThat(new MySqlSessions().list(proxied).renumbered()).isTrue();
            assertThat(new MySqlSessions().list(direct).renumbered()).isFalse();
        }
    }

    /** Changes the session's id in the server's greeting, where it follows the version and its terminating zero. */
    private static final class Renumbering implements TcpRelay.Hook {
        private static final int VERSION = 5;

        private boolean greeted;

        @Override
        public boolean onResponse(byte[] chunk) {
            if (!greeted) {
                greeted = true;
                int id = new String(chunk, StandardCharsets.ISO_8859_1).indexOf(0, VERSION) + 1;
                chunk[id + Integer.BYTES - 1] = 1;
            }
            return true;
        }
    }
}
