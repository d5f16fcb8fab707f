package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.jdbc.mysql.MySqlTraits.Table;
import java.time.Duration;
import java.util.List;

/** Finds tables whose engine is not InnoDB. That a table is safe is cached for a minute. Thread-safe. */
final class TableEngines {

    private static final int MAX_TABLES = 10_000;
    private static final Duration KEPT = Duration.ofMinutes(1);
    static final String NON_TRANSACTIONAL = "table_type in ('BASE TABLE', 'SYSTEM VERSIONED') and engine <> 'InnoDB'";
    private static final String OTHERS =
            " from information_schema.tables where table_schema = ? and " + NON_TRANSACTIONAL;

    private final MySqlDatabase database;
    private final ExpiringCache<Table, Boolean> safe = new ExpiringCache<>(MAX_TABLES, KEPT, System::nanoTime);
    private final ExpiringCache<String, Boolean> affected = new ExpiringCache<>(1, KEPT, System::nanoTime);

    TableEngines(MySqlDatabase database) {
        this.database = database;
    }

    /** Rejects a write to such a table before it happens. */
    void requireTransactional(BranchKey key, Table table) {
        if (safe.get(table).isPresent()) {
            return;
        }
        String schema = table.schema() == null ? database.schema() : table.schema();
        List<String> engines = database.jdbc()
                .query(
                        "select engine" + OTHERS + " and table_name = ?",
                        (row, number) -> row.getString(1),
                        schema,
                        table.name());
        if (!engines.isEmpty()) {
            affected.put(database.schema(), true);
            throw MySqlRefusals.nonTransactional(key, table.name(), engines.get(0));
        }
        safe.put(table, true);
    }

    /** Whether a trigger, view or stored program could write such a table in this schema. */
    boolean anyIsNonTransactional() {
        return affected.get(database.schema()).orElseGet(() -> {
            boolean any = !nonTransactional().isEmpty();
            affected.put(database.schema(), any);
            return any;
        });
    }

    /** Returns such tables of this schema, each with its engine. */
    List<String> nonTransactional() {
        return database.jdbc()
                .query(
                        "select table_name, engine" + OTHERS + " order by table_name",
                        (row, number) -> row.getString(1) + " (" + row.getString(2) + ")",
                        database.schema());
    }
}
