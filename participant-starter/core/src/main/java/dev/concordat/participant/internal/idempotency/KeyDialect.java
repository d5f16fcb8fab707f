package dev.concordat.participant.internal.idempotency;

import dev.concordat.participant.internal.jdbc.purge.PurgeSql;
import dev.concordat.participant.internal.jdbc.table.FeatureTables;
import org.jspecify.annotations.Nullable;

/** The SQL for idempotency keys that differs between databases. */
enum KeyDialect {
    // A claim needs no flush: if it is lost, its transaction cannot store a result and aborts.
    POSTGRESQL(
            FeatureTables.POSTGRESQL,
            PurgeSql.POSTGRESQL,
            "now() - %s * interval '1 millisecond'",
            " where pg_catalog.set_config('synchronous_commit', 'off', true) is not null on conflict do nothing",
            " on conflict do nothing",
            " and (current_setting('synchronous_commit') <> 'off' or pg_catalog.set_config('synchronous_commit', 'on', true) is not null)"),
    MYSQL(
            FeatureTables.MYSQL,
            PurgeSql.MYSQL,
            "utc_timestamp(6) - interval (%s * 1000) microsecond",
            "",
            " on duplicate key update id = id",
            "");

    final FeatureTables tables;
    final PurgeSql purge;

    /** The end of the statement that inserts a claim. */
    final String claimClause;

    /** The end of an insert that does nothing if the row exists. */
    final String ifAbsentClause;

    /** The end of a where clause that makes the commit durable, whatever the session's settings. */
    final String durableClause;

    private final String millisAgo;

    KeyDialect(
            FeatureTables tables,
            PurgeSql purge,
            String millisAgo,
            String claimClause,
            String ifAbsentClause,
            String durableClause) {
        this.tables = tables;
        this.purge = purge;
        this.millisAgo = millisAgo;
        this.claimClause = claimClause;
        this.ifAbsentClause = ifAbsentClause;
        this.durableClause = durableClause;
    }

    static @Nullable KeyDialect of(String product) {
        return switch (product) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MySQL", "MariaDB" -> MYSQL;
            default -> null;
        };
    }

    /** Returns the condition that a row is older than the SQL expression {@code millis}, by the database's clock. */
    String olderThan(String millis) {
        return "created_at < " + millisAgo.replace("%s", millis);
    }
}
