package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Samples all of Concordat's tables. Their rows vary with the achieved rate, so that tolerance is wide. The time for
 * which the oldest row has stayed does not, and reveals even a single row that is never purged. Not thread-safe.
 */
final class TableSampler {

    private static final String POSTGRES_TABLES = """
            select relname, (select string_agg(quote_ident(attname), ',') from pg_attribute
                             where attrelid = indrelid and attnum = any(indkey)) as key_columns,
                   coalesce((select sum(pg_total_relation_size(relid)) from pg_partition_tree(oid)),
                            pg_total_relation_size(oid)) as bytes
            from pg_class join pg_index on indrelid = oid and indisprimary
            where relname ~ '^(concordat|history)_' and not relispartition
            """;

    private static final String MARIADB_TABLES = """
            select table_name as relname, group_concat(concat('`', column_name, '`') order by seq_in_index) as key_columns,
                   max(data_length + index_length) as bytes
            from information_schema.tables join information_schema.statistics using (table_schema, table_name)
            where table_schema = database() and table_name like 'concordat%' and index_name = 'PRIMARY'
            group by table_name
            """;

    /** These have a permanent row per database, lock name, cluster or migration. */
    private static final Set<String> PERMANENT =
            Set.of("concordat_identity", "concordat_lock_token", "history_feed", "history_schema");

    private final Settings settings;
    private final Deployment deployment;
    private final Recorder recorder;
    private final Map<String, Map<String, Long>> firstSeen = new HashMap<>();

    TableSampler(Settings settings, Deployment deployment, Recorder recorder) {
        this.settings = settings;
        this.deployment = deployment;
        this.recorder = recorder;
    }

    void sample() {
        for (String database : List.of("bank_a", "bank_b", "transfer", "orders", "history", Deployment.STOCK)) {
            try (SingleConnectionDataSource source = deployment.connect(database)) {
                sample(database, new JdbcTemplate(source));
            }
        }
    }

    private void sample(String database, JdbcTemplate jdbc) {
        List<Map<String, Object>> tables =
                jdbc.queryForList(database.equals(Deployment.STOCK) ? MARIADB_TABLES : POSTGRES_TABLES);
        assertThat(tables).as("tables of " + database).isNotEmpty();
        for (Map<String, Object> row : tables) {
            String table = (String) row.get("relname");
            String name = database + "." + table;
            List<String> keys = jdbc.queryForList(
                    "select concat_ws(',', " + row.get("key_columns") + ") from " + table, String.class);
            long operationsPerMinute = Math.round(settings.rate() * 60);
            recorder.sample(name + " bytes", ((Number) row.get("bytes")).longValue(), operationsPerMinute * 4096);
            if (PERMANENT.contains(table)) {
                recorder.sample(name + " rows", keys.size(), 0);
            } else {
                recorder.sample(name + " rows", keys.size(), operationsPerMinute);
                recorder.sample(name + " oldest row seconds", oldestSeconds(name, keys), 90);
            }
        }
    }

    /** Uses no timestamp column, because {@link Accelerator} changes some. */
    private long oldestSeconds(String table, List<String> keys) {
        long now = recorder.elapsed().toSeconds();
        Map<String, Long> rows = firstSeen.computeIfAbsent(table, name -> new HashMap<>());
        rows.keySet().retainAll(Set.copyOf(keys));
        keys.forEach(key -> rows.putIfAbsent(key, now));
        return now - rows.values().stream().min(Long::compare).orElse(now);
    }
}
