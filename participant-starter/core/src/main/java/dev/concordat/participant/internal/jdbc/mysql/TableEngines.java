package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.mysql.MySqlTraits.Table;
import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.support.WarnOnce;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds tables in which an aborted write would stay: those whose engine is not InnoDB, and those that gh-ost is migrating. That
 * a table may be written is cached for a minute. Thread-safe.
 */
final class TableEngines {

    private static final Logger LOG = LoggerFactory.getLogger(TableEngines.class);
    private static final int MAX_TABLES = 10_000;
    private static final Duration CACHE_TTL = Duration.ofMinutes(1);
    static final String NON_TRANSACTIONAL = "table_type in ('BASE TABLE', 'SYSTEM VERSIONED') and engine <> 'InnoDB'";
    private static final String FROM_NON_TRANSACTIONAL =
            " from information_schema.tables where table_schema = ? and " + NON_TRANSACTIONAL;

    /** Returns the engine of a non-transactional table, and an empty string for gh-ost's changelog table. */
    private static final String LOOKUP = "select engine" + FROM_NON_TRANSACTIONAL + " and table_name = ?"
            + " union all select '' from information_schema.tables where table_schema = ? and table_name = ?";

    private final MySqlDatabase database;
    private final ExpiringCache<Table, Boolean> transactionalTables =
            new ExpiringCache<>(MAX_TABLES, CACHE_TTL, System::nanoTime);

    private final WarnOnce warnedOfMigration = new WarnOnce(Duration.ofHours(1));

    TableEngines(MySqlDatabase database) {
        this.database = database;
    }

    /** Rejects a write to a non-transactional table before it happens, and warns of a migration. */
    void requireTransactional(BranchKey key, Table table) {
        if (transactionalTables.get(table).isPresent()) {
            return;
        }
        String schema = table.schema() == null ? database.schema() : table.schema();
        // gh-ost shortens the table's name, so that the whole has at most 64 characters.
        String changelog = "_%.59s_ghc".formatted(table.name());
        List<String> engines = new ArrayList<>(database.jdbc()
                .query(LOOKUP, (row, number) -> row.getString(1), schema, table.name(), schema, changelog));
        if (engines.remove("") && warnedOfMigration.tryAcquire(List.of(schema, table.name()))) {
            LOG.warn(
                    "A global transaction writes to a table that gh-ost is migrating. gh-ost also copies the writes of aborted"
                            + " branches, which become permanent at its cut-over. Cancel the migration, drop its tables, and use"
                            + " pt-online-schema-change, database={}, table={}, changelogTable={}",
                    schema,
                    table.name(),
                    changelog);
        }
        if (!engines.isEmpty()) {

            throw MySqlRefusals.nonTransactional(key, table.name(), engines.get(0));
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
