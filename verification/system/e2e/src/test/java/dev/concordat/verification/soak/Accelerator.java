package dev.concordat.verification.soak;

import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Triggers the cleanups whose intervals cannot be configured, and would not pass during a run. */
record Accelerator(Deployment deployment) {

    private static final Duration INTERVAL = Duration.ofSeconds(15);

    void schedule(Scheduler scheduler) {
        for (JavaProcess node : deployment.stack().coordinators()) {
            scheduler.repeat(
                    "snapshot of " + node.name(),
                    INTERVAL,
                    () -> Requests.send("POST", node.url() + "/v1/cluster/snapshots"));
        }
        scheduler.repeat("new term", Duration.ofMinutes(1), this::startTerm);
        scheduler.repeat("tombstone ageing", INTERVAL, this::ageTombstones);
    }

    /** A snapshot frees only closed log segments, and a new term closes the open one before it is full. */
    private void startTerm() throws IOException, InterruptedException {
        JavaProcess first = deployment.firstNode();
        JavaProcess other = deployment.stack().coordinators().stream()
                .skip(1)
                .filter(JavaProcess::isReady)
                .findFirst()
                .orElseThrow();
        for (JavaProcess leader : List.of(other, first)) {
            Requests.send("POST", first.url() + "/v1/cluster/leader", "{\"node\":\"" + leader.name() + "\"}");
        }
    }

    /** Tombstones are kept for an hour, whatever the retention. The services still have to delete them. */
    private void ageTombstones() {
        try (SingleConnectionDataSource source = deployment.connect(Deployment.STOCK)) {
            JdbcTemplate jdbc = new JdbcTemplate(source);
            // The default level would wait for the rows of prepared branches, and lock the gaps between rows.
            jdbc.execute("set session transaction isolation level read committed");
            jdbc.update("""
                    update concordat_fence set created_at = created_at - interval 1 hour
                    where kind = 'tombstone' and timestampdiff(second, created_at, utc_timestamp()) between 15 and 3600
                    """);
        }
        for (String database : List.of("bank_a", "bank_b", "transfer", "orders")) {
            try (SingleConnectionDataSource source = deployment.connect(database)) {
                JdbcTemplate jdbc = new JdbcTemplate(source);
                jdbc.update("""
                        update concordat_fence set created_at = created_at - interval '1 hour'
                        where kind = 'tombstone' and now() - created_at between '15 seconds' and '1 hour'
                        """);
                if (database.equals("orders")) {
                    jdbc.update("""
                            update concordat_idempotency set timeout_ms = 30000
                            where operation = 'saga step' and result is null and timeout_ms > 30000
                            """);
                }
            }
        }
    }
}
