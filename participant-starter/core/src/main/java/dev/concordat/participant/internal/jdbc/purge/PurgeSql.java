package dev.concordat.participant.internal.jdbc.purge;

import org.springframework.jdbc.core.JdbcTemplate;

/** The SQL of purges that differs between databases. */
public enum PurgeSql {
    POSTGRESQL(
            "floor(extract(epoch from now() - %s) * 1000)::bigint",
            "timestamptz 'epoch'",
            "to_char(%s at time zone 'UTC', 'YYYY-MM-DD HH24:MI:SS.US')",
            "(?::timestamp at time zone 'UTC')",
            "?::bpchar",
            "delete from %s"),
    // Without the hint, InnoDB may scan a small table, and would then wait for the rows of prepared branches.
    MYSQL(
            "timestampdiff(microsecond, %s, utc_timestamp(6)) div 1000",
            "'1970-01-01'", "cast(%s as char)", "?", "?", "delete purged from %s purged force index (primary)");

    private final String ageMillis;
    private final String epoch;
    private final String timeAsText;
    private final String timeParameter;
    private final String idParameter;
    private final String deleteByKey;

    PurgeSql(
            String ageMillis,
            String epoch,
            String timeAsText,
            String timeParameter,
            String idParameter,
            String deleteByKey) {
        this.ageMillis = ageMillis;
        this.epoch = epoch;
        this.timeAsText = timeAsText;
        this.timeParameter = timeParameter;
        this.idParameter = idParameter;
        this.deleteByKey = deleteByKey;
    }

    /** Returns the expression for the age of a column's time by the database's clock, in milliseconds. */
    public String ageMillis(String column) {
        return ageMillis.replace("%s", column);
    }

    /** Returns the expression for a column's time as text that sorts in the same order. */
    public String timeAsText(String column) {
        return timeAsText.replace("%s", column);
    }

    /** Returns the placeholder for a value of {@link #timeAsText}. */
    public String timeParameter() {
        return timeParameter;
    }

    /** Returns the start of a delete whose condition lists whole primary keys. */
    public String deleteByKey(String table) {
        return deleteByKey.replace("%s", table);
    }

    /** Applies to the current transaction. With missing or old statistics, PostgreSQL would read the whole table for a batch. */
    public void forceIndexScans(JdbcTemplate jdbc) {
        if (this == POSTGRESQL) {
            jdbc.execute(
                    "select set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),"
                            + " set_config('enable_sort', 'off', true), set_config('jit', 'off', true)");
        }
    }

    String nowMillis() {
        return ageMillis(epoch);
    }

    /** Returns the placeholder for a transaction id, with the type that lets the primary key be used. */
    String idParameter() {
        return idParameter;
    }
}
