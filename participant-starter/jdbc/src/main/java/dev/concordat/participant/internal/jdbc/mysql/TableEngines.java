package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.mysql.MySqlTraits.Table;
import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import java.util.List;

/**
 * Finds tables in which an aborted write would stay: those whose engine is not InnoDB, and those that gh-ost or Spirit is
 * migrating. That a table may be written is cached for five seconds. Thread-safe.
 */
final class TableEngines {

    private static final int MAX_TABLES = 10_000;
    private static final Duration CACHE_TTL = Duration.ofSeconds(5);
    static final String NON_TRANSACTIONAL = "table_type in ('BASE TABLE', 'SYSTEM VERSIONED') and engine <> 'InnoDB'";
    private static final String FROM_NON_TRANSACTIONAL =
            " from information_schema.tables where table_schema = ? and " + NON_TRANSACTIONAL;

    /** Returns the engine of a non-transactional table, and the name of a migration's working table. */
    private static final String LOOKUP = "select engine, 0" + FROM_NON_TRANSACTIONAL + " and table_name = ?"
            + " union all select table_name, 1 from information_schema.tables where table_schema = ? and table_name = ?"
                    .repeat(2);

    private final MySqlDatabase database;
    private final ExpiringCache<Table, Boolean> transactionalTables =
            new ExpiringCache<>(MAX_TABLES, CACHE_TTL, System::nanoTime);

    TableEngines(MySqlDatabase database) {
        this.database = database;
    }

    /** Rejects a write to a non-transactional or migrating table before it happens. */
    void requireTransactional(BranchKey key, Table table) {
        if (transactionalTables.get(table).isPresent()) {
            return;
        }
        String schema = table.schema() == null ? database.schema() : table.schema();
        // The table's name is shortened, so that the whole has at most 64 characters.
        String ghOst = "_%.59s_ghc".formatted(table.name());
        String spirit = "_%.56s_chkpnt".formatted(table.name());
        List<BranchRefusedException> refusals = database.jdbc()
                .query(
                        LOOKUP,
                        (row, number) -> row.getBoolean(2)
                                ? MySqlRefusals.underMigration(key, table.name(), row.getString(1))
                                : MySqlRefusals.nonTransactional(key, table.name(), row.getString(1)),
                        schema,
                        table.name(),
                        schema,
                        ghOst,
                        schema,
                        spirit);
        if (!refusals.isEmpty()) {
            throw refusals.get(0);
        }
        transactionalTables.put(table, true);
    }

    /** Returns the non-transactional tables of this schema, each with its engine. */
    List<String> nonTransactional() {
        return database.jdbc()
                .query(
                        "select table_name, engine" + FROM_NON_TRANSACTIONAL + " order by table_name",
                        (row, number) -> row.getString(1) + " (" + row.getString(2) + ")",
                        database.schema());
    }
}
