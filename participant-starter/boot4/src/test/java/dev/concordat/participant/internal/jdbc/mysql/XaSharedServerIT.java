package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.recovery.delivery.DirectOrders;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.internal.XaName;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.NeedsLocalMySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Kills a server with a binary log while a service and another XA user prepare and commit. Every acknowledged prepare must
 * commit afterwards. {@code -Dxa.kills} sets the kills per test.
 */
@Tag("campaign")
@Timeout(600)
@Tag("mysql")
@NeedsLocalMySql
class XaSharedServerIT {

    private static final LocalMySql SERVER = LocalMySql.start("--log-bin", "--sync-binlog=1");
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int PREPARES_PER_KILL = 100;
    private static final int IN_DOUBT = 30;

    private final StubCoordinator coordinator = new StubCoordinator();
    private final Database database = withNotes();
    private final MySqlService service = new MySqlService(coordinator, Map.of("db", database));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger ids = new AtomicInteger();
    private volatile boolean killing;
    private volatile boolean killed;

    /** Prepares the insert of a note, and returns its commit, which returns false if it has to be repeated. */
    private interface XaUser {
        Callable<Boolean> prepare(int id) throws SQLException;
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        service.close();
        coordinator.close();
        // The names of two other users can be inconsistent with each other.
        plain(SERVER.admin()).execute("flush binary logs");
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "like Seata, 192.0.2.1:8091:%019d, -%019d, 9752",
        "like Atomikos, 192.0.2.1.tm%018d, 192.0.2.1.tm%d, 1096044365",
        "like a starter without padding, %026d:1, concordat:%037d, 1131376227",
        "short with the largest format id, %d, %d, 2147483647",
        "longest and late in the alphabet, zz%062d, zz%062d, 1"
    })
    void neitherUserLosesAPreparedTransaction(String kind, String gtrid, String bqual, long format) throws Exception {
        Database theirs = withNotes();
        try (HikariDataSource pool = XaFixture.pool(theirs)) {
            XaUser other = id -> prepare(pool, new XaName(gtrid.formatted(id), bqual.formatted(id), format), id);

            assertNoLoss(new Load(starter(), database), new Load(other, theirs));
        }
    }

    private void assertNoLoss(Load ours, Load theirs) throws Exception {
        for (int kill = 0; kill < Integer.getInteger("xa.kills", 2); kill++) {
            killUnder(List.of(ours, theirs));
            ours.commitAll();
            theirs.commitAll();
            rollBackUnacknowledged();
        }
        assertThat(List.of(ours.countLost(), theirs.countLost()))
                .as("lost of our %d and of their %d", ours.commits.size(), theirs.commits.size())
                .containsExactly(0L, 0L);
    }

    private void killUnder(List<Load> loads) throws Exception {
        killing = false;
        killed = false;
        List<Future<?>> workers = new ArrayList<>();
        for (Load load : loads) {
            await().atMost(LIMIT).ignoreExceptions().until(load::step);
            load.goal = load.commits.size() + PREPARES_PER_KILL;
        }
        loads.forEach(load ->
                Stream.generate(() -> threads.submit(load::work)).limit(2).forEach(workers::add));
        await().atMost(LIMIT)
                .until(() -> loads.stream().allMatch(load -> load.commits.size() >= load.goal)
                        || workers.stream().anyMatch(Future::isDone));
        killing = true;
        SERVER.crash();
        killed = true;
        SERVER.restart();
        for (Future<?> worker : workers) {
            worker.get();
        }
    }

    /** One user's transactions, of which the latest stay prepared. */
    private final class Load {

        private final XaUser user;
        private final Database target;
        private final Map<Integer, Callable<Boolean>> commits = new ConcurrentHashMap<>();
        private final Queue<Callable<Boolean>> waiting = new ConcurrentLinkedQueue<>();
        private final Set<Callable<Boolean>> unfinished = ConcurrentHashMap.newKeySet();
        private volatile int goal;

        Load(XaUser user, Database target) {
            this.user = user;
            this.target = target;
        }

        boolean work() throws Exception {
            try {
                while (!killed) {
                    step();
                }
            } catch (SQLException | RuntimeException e) {
                if (!killing) {
                    throw e;
                }
            }
            return true;
        }

        boolean step() throws Exception {
            int id = ids.incrementAndGet();
            Callable<Boolean> commit = user.prepare(id);
            commits.put(id, commit);
            unfinished.add(commit);
            waiting.add(commit);
            Callable<Boolean> oldest = waiting.size() > IN_DOUBT ? waiting.poll() : null;
            if (oldest != null && oldest.call()) {
                unfinished.remove(oldest);
            }
            return true;
        }

        void commitAll() {
            unfinished.forEach(commit -> await().atMost(LIMIT)
                    .pollDelay(Duration.ZERO)
                    .pollInSameThread()
                    .ignoreExceptions()
                    .until(commit));
            unfinished.clear();
            waiting.clear();
        }

        long countLost() {
            Set<Integer> stored = new HashSet<>(plain(target).queryForList("select id from note", Integer.class));
            return commits.keySet().stream().filter(id -> !stored.contains(id)).count();
        }
    }

    private XaUser starter() {
        return id -> {
            BranchKey key =
                    service.call(() -> service.execute("db", insert(id))).get(0);
            return () -> DirectOrders.send(service.databases().resource(), Order.COMMIT, key)
                            .result()
                    != CommitResult.RETRY;
        };
    }

    private static Callable<Boolean> prepare(HikariDataSource pool, XaName name, int id) throws SQLException {
        XaStatements xa = new XaStatements(SERVER.isMariaDb(), name, List.of());
        try (Connection connection = pool.getConnection()) {
            xa.start(connection, List.of(), List.of(insert(id)));
            xa.end(connection, List.of(), false, xa.prepareCommand());
        }
        return () -> {
            try (Connection connection = pool.getConnection()) {
                MySqlDatabase.execute(connection, "xa commit " + name.sql());
            } catch (SQLException e) {
                if (e.getErrorCode() != MySqlErrors.XA_UNKNOWN) {
                    throw e;
                }
            }
            return true;
        };
    }

    private static void rollBackUnacknowledged() {
        MySqlDatabase admin = new MySqlDatabase(JdbcFixture.dataSource(SERVER.admin()));
        new XaRecover(admin).all().forEach(name -> admin.jdbc().execute("xa rollback " + name.sql()));
    }

    private static String insert(int id) {
        return "insert into note values (" + id + ")";
    }

    private static Database withNotes() {
        Database created = SERVER.createDatabase();
        plain(created).execute("create table note (id int primary key)");
        return created;
    }

    private static JdbcTemplate plain(Database database) {
        return new JdbcTemplate(JdbcFixture.dataSource(database));
    }
}
