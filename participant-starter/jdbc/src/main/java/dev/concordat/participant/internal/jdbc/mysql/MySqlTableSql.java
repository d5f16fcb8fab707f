package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.TableSql;
import dev.concordat.participant.internal.jdbc.purge.BranchRows;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;

/** The SQL for the starter's tables in MySQL and MariaDB. */
final class MySqlTableSql implements TableSql {

    /** Without the hint, InnoDB may scan a small table, and would then wait for the rows of prepared branches. */
    private static final String BY_KEY = " force index (primary)";

    /** Named locks belong to the server, so their names include the database. */
    private static final String LOCK_NAME = "concat('concordat:', crc32(database()), ':', ?)";

    @Override
    public String scriptFolder() {
        return "mysql";
    }

    @Override
    public String findTable() {
        return "select concat('`', replace(table_schema, '`', '``'), '`.', table_name) from information_schema.tables"
                + " where table_schema = database() and table_name = ?";
    }

    @Override
    public String now() {
        return "utc_timestamp(6)";
    }

    @Override
    public String nowPlusMillis(String millis) {
        return "utc_timestamp(6) + interval (" + millis + " * 1000) microsecond";
    }

    @Override
    public String ageMillis(String time) {
        return "timestampdiff(microsecond, " + time + ", utc_timestamp(6)) div 1000";
    }

    @Override
    public String nowMillis() {
        return ageMillis("'1970-01-01'");
    }

    @Override
    public String timeAsText(String column) {
        return "cast(" + column + " as char)";
    }

    @Override
    public String ifAbsentClause(String keyColumn) {
        return " on duplicate key update " + keyColumn + " = " + keyColumn;
    }

    @Override
    public String ignoringDuplicate(String insert) {
        return insert.replaceFirst("insert", "insert ignore");
    }

    @Override
    public String updateByKey(String table) {
        return "update " + table + BY_KEY;
    }

    @Override
    public String deleteByKey(String table) {
        return "delete purged from " + table + " purged" + BY_KEY;
    }

    @Override
    public String idIn(String ids) {
        return "id in (" + ids + ")";
    }

    @Override
    public String matchBranches(List<BranchRows.Branch> keys, String participant, List<Object> values) {
        keys.forEach(key -> Collections.addAll(values, key.transaction(), key.branch(), participant));
        return String.join(
                " or ", Collections.nCopies(keys.size(), "transaction_id = ? and branch = ? and participant = ?"));
    }

    @Override
    public String tryLock() {
        return "select get_lock(" + LOCK_NAME + ", 0)";
    }

    @Override
    public String unlock() {
        return "select release_lock(" + LOCK_NAME + ")";
    }

    @Override
    public boolean isLockTimeout(SQLException e) {
        return e.getErrorCode() == MySqlErrors.LOCK_TIMEOUT;
    }
}
