package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.lockwait.LockViews;
import dev.concordat.participant.internal.jdbc.lockwait.StatementWait;
import dev.concordat.participant.internal.support.WarnOnce;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the row lock waits of MySQL and MariaDB.
 *
 * <p>The server refreshes {@code innodb_trx} only if no session has read it for 100 ms, so independent readers would keep it
 * stale. All instances therefore read at the start of the same time slots, by the server's clock. The first refreshes the
 * view, which then shows that reader's query with the slot's number. A result without that number is older (ADR 65).
 */
final class InnoDbLockViews implements LockViews {

    private static final Logger LOG = LoggerFactory.getLogger(InnoDbLockViews.class);

    /** The starters of all versions on a server must agree on the slots, and on their names in the query. */
    private static final long SLOT_MICROS = 200_000;

    private static final String CLOCK = "select timestampdiff(microsecond, '2000-01-01', utc_timestamp(6))";

    /** Its thread columns are of no use: they show a prepared transaction's former thread, which may run another branch. */
    private static final String MYSQL_WAITS = "select requesting_engine_transaction_id, blocking_engine_transaction_id"
            + " from performance_schema.data_lock_waits";

    /** All transactions that have only read share the id 0. */
    private static final String MARIADB_WAITS = "select requesting_trx_id, blocking_trx_id"
            + " from information_schema.innodb_lock_waits where requesting_trx_id <> 0 and blocking_trx_id <> 0";

    /** After this many stale results in a row, reports go on without waits. */
    private static final int MAX_STALE = 10;

    private final MySqlDatabase database;
    private final LockViewAccess access;
    private final WarnOnce warnedOfStaleViews = new WarnOnce();
    private long staleResults;

    private record Transaction(boolean readsInSlot, String id, long session, boolean waits) {}

    InnoDbLockViews(MySqlDatabase database, LockViewAccess access) {
        this.database = database;
        this.access = access;
    }

    @Override
    public Optional<Observation> observe(List<StatementWait> branches, boolean forReport) {
        if (!forReport || !access.isAllowed()) {
            return Optional.of(Observation.NONE);
        }
        List<Transaction> transactions = readTransactions(awaitNextSlot());
        if (transactions.stream().noneMatch(Transaction::readsInSlot)) {
            return onStaleResult();
        }
        staleResults = 0;
        return Optional.of(waitsOf(branches, transactions));
    }

    /** Never returns before the slot has begun, because the response has taken some time too. */
    private long awaitNextSlot() {
        long now = Objects.requireNonNull(database.jdbc().queryForObject(CLOCK, Long.class));
        long slot = now / SLOT_MICROS + 1;
        long start = System.nanoTime() + TimeUnit.MICROSECONDS.toNanos(slot * SLOT_MICROS - now);
        while (start - System.nanoTime() > 0) {
            LockSupport.parkNanos(start - System.nanoTime());
        }
        return slot;
    }

    /** The view shows a reader's query only if its transaction has begun in InnoDB. */
    private List<Transaction> readTransactions(long slot) {
        return database.queryAfter(
                "start transaction with consistent snapshot",
                "select instr(trx_query, 'concordat slot " + slot + ".'), trx_id, trx_mysql_thread_id, trx_state"
                        + " from information_schema.innodb_trx",
                (row, number) -> new Transaction(
                        row.getInt(1) > 0, row.getString(2), row.getLong(3), "LOCK WAIT".equals(row.getString(4))));
    }

    private Optional<Observation> onStaleResult() {
        staleResults++;
        if (staleResults < MAX_STALE) {
            return Optional.empty();
        }
        if (warnedOfStaleViews.tryAcquire()) {
            LOG.warn(
                    "The server does not refresh information_schema.innodb_trx, so deadlocks may last until the lock timeout."
                            + " Let other tools read that view at most once a second, database={}",
                    database.schema());
        }
        return Optional.of(Observation.NONE);
    }

    private Observation waitsOf(List<StatementWait> branches, List<Transaction> transactions) {
        Map<Long, StatementWait> bySession = new HashMap<>();
        branches.forEach(branch -> bySession.put(branch.backend(), branch));
        List<Transaction> waiting = transactions.stream()
                .filter(transaction -> transaction.waits() && bySession.containsKey(transaction.session()))
                .toList();
        if (waiting.isEmpty()) {
            return Observation.NONE;
        }
        InnoDbWaitGraph graph = readGraph(transactions);
        List<Wait> waits = new ArrayList<>();
        Map<Long, List<Long>> blockingSessions = new HashMap<>();
        for (Transaction waiter : waiting) {
            String tables =
                    Objects.requireNonNull(bySession.get(waiter.session())).tables();
            waits.add(new Wait(waiter.session(), Duration.ZERO, tables, null));
            blockingSessions.put(waiter.session(), graph.blockingSessions(waiter.id()));
        }
        return new Observation(waits, blockingSessions);
    }

    private InnoDbWaitGraph readGraph(List<Transaction> transactions) {
        Map<String, Long> sessions = new HashMap<>();
        transactions.forEach(transaction -> sessions.put(transaction.id(), transaction.session()));
        Map<String, List<String>> blockers = new HashMap<>();
        database.jdbc().query(database.isMariaDb() ? MARIADB_WAITS : MYSQL_WAITS, row -> {
            blockers.computeIfAbsent(row.getString(1), waiter -> new ArrayList<>())
                    .add(row.getString(2));
        });
        return new InnoDbWaitGraph(sessions, blockers);
    }

    /** Returns the tables that a statement names. MySQL shows a lock's table only in a view of all locks, with another grant. */
    static @Nullable String tablesOf(String sql, boolean backslashEscapes) {
        SqlReferences references = SqlReferences.of(sql, backslashEscapes ? "" : SqlReferences.NO_ESCAPES);
        String tables = Stream.concat(
                        MySqlTraits.parse(sql, backslashEscapes).targets().stream()
                                .map(MySqlTraits.Table::name),
                        references.tables().stream()
                                .filter(name -> !references.declaresCommonTable(name))
                                .map(SqlReferences.Name::name))
                .distinct()
                .collect(Collectors.joining(", "));
        return tables.isEmpty() ? null : tables;
    }

    @Override
    public void cancel(long backend) {
        database.jdbc().execute("kill query " + backend);
    }
}
