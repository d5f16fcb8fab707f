package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.mysql.MySqlTraits.Table;
import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import java.util.List;

/** Finds tables whose engine is not InnoDB. That a table is safe is cached for a minute. Thread-safe. */
final class TableEngines {

    private static final int MAX_TABLES = 10_000;
    private static final Duration CACHE_TTL = Duration.ofMinutes(1);
    static final String NON_TRANSACTIONAL = "table_type in ('BASE TABLE', 'SYSTEM VERSIONED') and engine <> 'InnoDB'";
    private static final String FROM_NON_TRANSACTIONAL =
            " from information_schema.tables where table_schema = ? and " + NON_TRANSACTIONAL;

    private final MySqlDatabase database;
    private final ExpiringCache<Table, Boolean> transactionalTables =
            new ExpiringCache<>(MAX_TABLES, CACHE_TTL, System::nanoTime);
    private final ExpiringCache<String, Boolean> affectedSchemas = new ExpiringCache<>(1, CACHE_TTL, System::nanoTime);

    TableEngines(MySqlDatabase database) {
        this.database = database;
    }

    /** Rejects a write to such a table before it happens. */
    void requireTransactional(BranchKey key, Table table) {
        if (transactionalTables.get(table).isPresent()) {
            return;
        }
        String schema = table.schema() == null ? database.schema() : table.schema();
        List<String> engines = database.jdbc()
                .query(
                        "select engine" + FROM_NON_TRANSACTIONAL + " and table_name = ?",
                        (row, number) -> row.getString(1),
                        schema,
                        table.name());
        if (!engines.isEmpty()) {
            affectedSchemas.put(database.schema(), true);
            throw MySqlRefusals.nonTransactional(key, table.name(), engines.get(0));
        }
        transactionalTables.put(table, true);
    }

    /** Whether a trigger, view or stored program could write such a table in this schema. */
    boolean anyIsNonTransactional() {
        return affectedSchemas.getOrLoad(
                database.schema(), () -> !nonTransactional().isEmpty());
    }

    /** Returns such tables of this schema, each with its engine. */
    List<String> nonTransactional() {
        return database.jdbc()
                .query(
                        "select table_name, engine" + FROM_NON_TRANSACTIONAL + " order by table_name",
                        (row, number) -> row.getString(1) + " (" + row.getString(2) + ")",
                        database.schema());
    }
}
