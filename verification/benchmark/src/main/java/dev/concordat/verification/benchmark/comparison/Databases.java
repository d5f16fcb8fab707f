package dev.concordat.verification.benchmark.comparison;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.awaitility.core.ConditionTimeoutException;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** A server with the database of each service. Each deployment has its own, so that none pays for another's cleanup. */
final class Databases implements AutoCloseable {

    private static final List<String> SERVICES = List.of("orders", "customers", "stock");
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(1);

    private final DatabaseServer server;
    private final boolean undoLogs;
    private final List<Database> all;
    private final List<SingleConnectionDataSource> connections;
    private long stuckUndoRows;

    Databases(DatabaseServer server, int warehouses, boolean undoLogs) throws IOException {
        this.server = server;
        this.undoLogs = undoLogs;
        this.all = SERVICES.stream().map(service -> server.createDatabase()).toList();
        this.connections = all.stream()
                .map(each -> new SingleConnectionDataSource(each.url(), each.user(), each.password(), true))
                .toList();
        for (String service : SERVICES) {
            Schema.create(jdbc(service), service, warehouses);
            if (undoLogs) {
                // Seata also suggests an index on log_created. It would slow the inserts, and serves only a daily
                // purge.
                jdbc(service)
                        .execute("create table undo_log (" + server.undoLogColumns()
                                + ", xid varchar(128) not null, branch_id bigint not null, context varchar(128), log_status int,"
                                + " unique (xid, branch_id))");
            }
        }
    }

    Database of(String service) {
        return all.get(SERVICES.indexOf(service));
    }

    JdbcTemplate jdbc(String service) {
        return new JdbcTemplate(connections.get(SERVICES.indexOf(service)));
    }

    Duration cpu() {
        return server.cpu();
    }

    /**
     * Waits for the phase two of Seata's AT mode, which runs in the background and would slow the next variant. The rows of
     * a failed rollback stay forever, so later waits ignore that many. The audit finds such a transaction's writes.
     */
    void awaitCleanup() {
        try {
            await().pollDelay(Duration.ZERO)
                    .atMost(CLEANUP_TIMEOUT)
                    .until(() -> !undoLogs || undoRows() <= stuckUndoRows);
        } catch (ConditionTimeoutException e) {
            stuckUndoRows = undoRows();
            LoggerFactory.getLogger(Databases.class)
                    .warn("Seata has not finished some branches, count={}", stuckUndoRows);
        }
    }

    private long undoRows() {
        return SERVICES.stream()
                .mapToLong(service -> Audit.number(jdbc(service), "count(*) from undo_log where log_status = 0"))
                .sum();
    }

    Audit.Findings audit(Ledger ledger) {
        return new Audit(jdbc("orders"), jdbc("customers"), jdbc("stock")).run(ledger);
    }

    /** Runs a measurement with that many times the server's sessions. Each added one is idle in a transaction that has read. */
    <T> T withMoreSessions(int factor, Supplier<T> measurement) throws SQLException {
        int added = server.sessions() * (factor - 1);
        List<Connection> sessions = new ArrayList<>();
        try {
            for (int i = 0; i < added; i++) {
                sessions.add(all.get(i % all.size()).connect());
                beginAndRead(sessions.getLast());
            }
            return measurement.get();
        } finally {
            for (Connection session : sessions) {
                session.close();
            }
        }
    }

    private static void beginAndRead(Connection session) throws SQLException {
        // A higher level would keep a snapshot, and so prevent the removal of old row versions.
        session.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        session.setAutoCommit(false);
        try (Statement statement = session.createStatement()) {
            statement.execute("select balance from account where id = 0");
        }
    }

    @Override
    public void close() {
        connections.forEach(SingleConnectionDataSource::destroy);
        server.close();
    }
}
