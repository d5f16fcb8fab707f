package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.jdbc.lockwait.LockViews;
import dev.concordat.participant.internal.jdbc.lockwait.StatementWait;
import dev.concordat.participant.internal.recovery.BlockingBranch;
import dev.concordat.participant.internal.transaction.branch.Gid;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcOperations;

/** Inspects the locks of other sessions, using the connections of phase two. Thread-safe. */
final class LockInspector implements LockViews {

    /**
     * Returns for each server process how long it has waited, for which tables, and the prepared transaction at the
     * head of its wait chain. A prepared transaction has no process, so its locks are identified by the virtual
     * transaction of the lock on its id.
     *
     * <p>The estimated cost must stay below {@code jit_above_cost}, or the server compiles the query at every
     * execution. The planner overestimates the recursion, so nothing expensive is computed per row of {@code queue},
     * and the subquery around the parameter keeps the estimate independent of the number of processes.
     */
    static final String WAITS = """
            with recursive queue (root, pid) as (
              select pid, pid from unnest((select ?::int[])) as asked (pid)
              union
              select q.root, b.pid from queue q
                cross join lateral unnest(pg_catalog.pg_blocking_pids(q.pid)) as b (pid) where b.pid <> 0),
            locks as materialized (select * from pg_catalog.pg_locks),
            prepared as materialized (
              select p.gid, l.virtualtransaction from pg_catalog.pg_prepared_xacts p
                join locks l on l.pid is null and l.locktype = 'transactionid' and l.transactionid = p.transaction),
            blocked as materialized (
              select w.pid, p.gid, array(select o.relation from locks o
                       where o.pid is null and o.virtualtransaction = p.virtualtransaction) as relations
                from locks w
                join locks h on h.pid is null and h.granted and h.locktype = w.locktype
                  and (h.database, h.relation, h.page, h.tuple, h.transactionid, h.classid, h.objid, h.objsubid)
                    is not distinct from
                    (w.database, w.relation, w.page, w.tuple, w.transactionid, w.classid, w.objid, w.objsubid)
                join prepared p on p.virtualtransaction = h.virtualtransaction
               where not w.granted),
            holders as materialized (
              select distinct q.root, b.gid, b.relations from queue q left join blocked b on b.pid = q.pid),
            written as materialized (
              select t.pid, t.locktype, t.relation from locks t
                join pg_catalog.pg_class c on c.oid = t.relation and c.relkind in ('r', 'p')
               where t.granted and (t.locktype = 'tuple' or t.locktype = 'relation' and t.mode = 'RowExclusiveLock'))
            select h.root as backend,
                   extract(epoch from clock_timestamp() - own.waitstart) * 1000 as waited,
                   coalesce(own.relation::regclass::text, (
                     select string_agg(distinct t.relation::regclass::text, ', ') from written t
                     where t.pid = own.pid and t.locktype = 'tuple'), (
                     select string_agg(distinct t.relation::regclass::text, ', ') from written t
                     where t.pid = own.pid and t.locktype = 'relation'
                       and (h.gid is null or t.relation = any (h.relations))))
                     as tables,
                   h.gid
              from holders h
              join locks own on own.pid = h.root and not own.granted
             order by h.root, h.gid nulls last
            """;

    /** Returns for each server process the sessions at the head of its wait chain, which do not wait themselves. */
    static final String SESSIONS = """
            with recursive queue (root, pid) as (
                select pid, pid from unnest((select ?::int[])) as asked (pid)
                union
                select q.root, b.pid from queue q
                cross join lateral unnest(pg_catalog.pg_blocking_pids(q.pid)) as b (pid) where b.pid <> 0)
            select root, pid from queue where pid <> root and cardinality(pg_catalog.pg_blocking_pids(pid)) = 0
            """;

    private static final String OVERLAP = """
            with locks as materialized (select * from pg_catalog.pg_locks)
            select p.gid, string_agg(distinct c.oid::regclass::text, ', ') as tables
              from pg_catalog.pg_prepared_xacts p
              join locks id on id.pid is null and id.locktype = 'transactionid' and id.transactionid = p.transaction
              join locks theirs on theirs.pid is null and theirs.locktype = 'relation'
                and theirs.mode = 'RowExclusiveLock' and theirs.virtualtransaction = id.virtualtransaction
              join locks mine on mine.pid = ? and mine.locktype = 'relation'
                and mine.relation = theirs.relation and mine.database = theirs.database
              join pg_catalog.pg_class c on c.oid = mine.relation and c.relkind in ('r', 'p')
             where p.database = current_database() and starts_with(p.gid, ?)
             group by p.gid order by p.gid limit 1
            """;

    /** The locks of a prepared transaction belong to no process; the lock on its own xid identifies their holder. */
    private static final String BLOCKING = """
            with held as (select * from pg_locks where pid is null),
            locked as (
              select held.virtualtransaction as holder, array_agg(distinct held.relation::regclass::text) as tables
              from held join pg_class c on c.oid = held.relation and c.relkind in ('r', 'p', 'm')
              where held.database = (select oid from pg_database where datname = current_database())
              group by held.virtualtransaction)
            select p.gid, extract(epoch from p.prepared) * 1000 as prepared, coalesce(locked.tables, '{}') as tables
            from pg_prepared_xacts p
              left join held as own on own.locktype = 'transactionid' and own.transactionid = p.transaction
              left join locked on locked.holder = own.virtualtransaction
            where p.database = current_database() and starts_with(p.gid, ?)
            order by p.prepared
            limit 256
            """;

    private final JdbcOperations jdbc;

    LockInspector(DataSource phaseTwo) {
        this.jdbc = IndependentJdbc.of(phaseTwo);
    }

    @Override
    public Optional<Observation> observe(List<StatementWait> branches, boolean forReport) {
        List<Wait> waits = waits(branches.stream().map(StatementWait::backend).toList());
        Set<Long> blockedBySessions = waits.stream().map(Wait::backend).collect(Collectors.toCollection(HashSet::new));
        waits.stream().filter(wait -> wait.holder() != null).forEach(wait -> blockedBySessions.remove(wait.backend()));
        return Optional.of(new Observation(
                waits, forReport && !blockedBySessions.isEmpty() ? blockingSessions(blockedBySessions) : Map.of()));
    }

    private static Object pids(Collection<Long> backends) {
        return backends.stream().map(Math::toIntExact).toArray(Integer[]::new);
    }

    /** Returns the lock waits of these server processes. */
    private List<Wait> waits(Collection<Long> backends) {
        return jdbc.query(
                WAITS,
                (row, number) -> new Wait(
                        row.getInt("backend"),
                        Duration.ofMillis(Math.max(0, row.getLong("waited"))),
                        row.getString("tables"),
                        row.getString("gid")),
                pids(backends));
    }

    /** Returns for each of these server processes the sessions that it ultimately waits for. */
    private Map<Long, List<Long>> blockingSessions(Collection<Long> backends) {
        return jdbc
                .query(SESSIONS, (row, number) -> Map.entry(row.getLong("root"), row.getLong("pid")), pids(backends))
                .stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    @Override
    public void cancel(long backend) {
        jdbc.query("select pg_catalog.pg_cancel_backend(?)", row -> {}, Math.toIntExact(backend));
    }

    /** Lists the participant's prepared branches, under any role, with the tables that they lock, oldest first. */
    List<BlockingBranch> blocking(Gid.Owner owner) {
        return jdbc.query(BLOCKING, (row, number) -> readBlocking(owner, row), Gid.PREFIX).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<BlockingBranch> readBlocking(Gid.Owner owner, ResultSet row) throws SQLException {
        Instant since = Instant.ofEpochMilli(row.getLong("prepared"));
        List<String> tables = Arrays.stream((Object[]) row.getArray("tables").getArray())
                .map(String::valueOf)
                .toList();
        return Gid.parse(owner, row.getString("gid")).map(gid -> new BlockingBranch(gid.key(), since, tables));
    }

    /** Describes the tables that this process uses and in which an earlier branch of its transaction has prepared rows. */
    Optional<String> overlap(Gid.Owner owner, BranchKey key, int backend) {
        return jdbc
                .query(
                        OVERLAP,
                        (row, number) -> explainOverlap(key, row.getString("gid"), row.getString("tables")),
                        backend,
                        Gid.transactionPrefix(owner, key))
                .stream()
                .findFirst();
    }

    private static String explainOverlap(BranchKey key, String holder, String tables) {
        String branch =
                Gid.branchOf(holder).map(found -> found.branch().value()).orElse("?");
        return "branch " + key.branch() + " has used " + tables + ", in which branch " + branch
                + " of the same transaction has prepared rows. PostgreSQL hides prepared rows until the"
                + " outcome, even from the same global transaction. Do both in one local transaction: put"
                + " @Transactional on the method that is @GlobalTransactional, so that the second save sees"
                + " the first";
    }
}
