package dev.concordat.participant.internal.idempotency;

import dev.concordat.participant.internal.jdbc.table.FeatureTables;
import org.jspecify.annotations.Nullable;

/** The SQL for idempotency keys that differs between databases. */
enum KeyDialect {
    // A claim needs no flush: if it is lost, its transaction cannot store a result and aborts.
    POSTGRESQL(
            FeatureTables.POSTGRESQL,
            "now() - %s * interval '1 millisecond'",
            " where pg_catalog.set_config('synchronous_commit', 'off', true) is not null on conflict do nothing"),
    MYSQL(FeatureTables.MYSQL, "utc_timestamp(6) - interval (%s * 1000) microsecond", "");

    final FeatureTables tables;

    /** The end of the statement that inserts a claim. */
    final String claimClause;

    private final String millisAgo;

    KeyDialect(FeatureTables tables, String millisAgo, String claimClause) {
        this.tables = tables;
        this.millisAgo = millisAgo;
        this.claimClause = claimClause;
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
