package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.TableSql;
import dev.concordat.participant.internal.jdbc.purge.BranchRows;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;

/** The SQL for the starter's tables in PostgreSQL. */
final class PostgresTableSql implements TableSql {

    static final String IF_ABSENT = " on conflict do nothing";

    @Override
    public String scriptFolder() {
        return "postgresql";
    }

    @Override
    public String findTable() {
        return "select pg_catalog.format('%I.%I', n.nspname, c.relname) from pg_catalog.pg_class c"
                + " join pg_catalog.pg_namespace n on n.oid = c.relnamespace where c.oid = pg_catalog.to_regclass(?)";
    }

    @Override
    public String now() {
        return "now()";
    }

    @Override
    public String nowPlusMillis(String millis) {
        return "now() + " + millis + " * interval '1 millisecond'";
    }

    @Override
    public String ageMillis(String time) {
        return "floor(extract(epoch from now() - " + time + ") * 1000)::bigint";
    }

    @Override
    public String nowMillis() {
        return ageMillis("timestamptz 'epoch'");
    }

    @Override
    public String timeAsText(String column) {
        return "to_char(" + column + " at time zone 'UTC', 'YYYY-MM-DD HH24:MI:SS.US')";
    }

    @Override
    public String timeParameter() {
        return "(?::timestamp at time zone 'UTC')";
    }

    @Override
    public String idParameter() {
        return "?::bpchar";
    }

    @Override
    public String ifAbsentClause(String keyColumn) {
        return IF_ABSENT;
    }

    @Override
    public String ignoringDuplicate(String insert) {
        return insert + IF_ABSENT;
    }

    @Override
    public String claimClause() {
        return " where pg_catalog.set_config('synchronous_commit', 'off', true) is not null" + IF_ABSENT;
    }

    @Override
    public String durableClause() {
        return " and " + setLocally("synchronous_commit", "off", "on") + " is not null";
    }

    @Override
    public String updateByKey(String table) {
        return "update " + table;
    }

    @Override
    public String deleteByKey(String table) {
        return "delete from " + table;
    }

    @Override
    public String idIn(String ids) {
        return "id = any ('{" + ids + "}'::bigint[])";
    }

    /** The range lies within the batch that was read, and is much cheaper to plan than a list of keys. */
    @Override
    public String matchBranches(List<BranchRows.Branch> keys, String participant, List<Object> values) {
        Collections.addAll(
                values, keys.get(0).transaction(), keys.get(keys.size() - 1).transaction(), participant);
        values.add(
                keys.stream().map(key -> key.transaction() + "/" + key.branch()).toArray(String[]::new));
        return "transaction_id between ?::bpchar and ?::bpchar and participant = ?"
                + " and concat(transaction_id, '/', branch) = any (?::text[])";
    }

    /** The statistics may be missing or old. */
    @Override
    public void forceIndexScans(JdbcTemplate jdbc) {
        jdbc.execute("select set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),"
                + " set_config('enable_sort', 'off', true), set_config('jit', 'off', true)");
    }

    /** The planner would keep a full scan from when the table was empty, and stop hashing very many blocked lanes. */
    @Override
    public String queueSettings() {
        return "select set_config('plan_cache_mode', 'force_custom_plan', true),"
                + " set_config('work_mem', '256MB', true), set_config('jit', 'off', true); ";
    }

    @Override
    public String tryLock() {
        return "select pg_try_advisory_lock(?)";
    }

    @Override
    public String unlock() {
        return "select pg_advisory_unlock(?)";
    }

    @Override
    public boolean isLockTimeout(SQLException e) {
        return PostgresStates.LOCK_NOT_AVAILABLE.equals(e.getSQLState())
                || PostgresStates.QUERY_CANCELED.equals(e.getSQLState());
    }

    /** The expression that changes a setting for the current transaction if it has the given value. */
    static String setLocally(String name, String from, String to) {
        return "(select case pg_catalog.current_setting('" + name + "') when '" + from
                + "' then pg_catalog.set_config('" + name + "', '" + to + "', true) else '' end)";
    }
}
