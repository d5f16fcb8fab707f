package dev.concordat.verification.reads;

import static dev.concordat.verification.site.SharedServers.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests consistent reads on PostgreSQL with a real coordinator, and across the failures of both. */
@Tag("campaign")
class FailoverReadsIT extends ConsistentReadCases {

    private final LocalPostgres postgres = closeLater(InstalledPostgres.preferredIn(LocalPostgres::start));
    private final JavaProcess coordinator;

    FailoverReadsIT() throws IOException {
        Path data = Files.createTempDirectory("concordat-reads-");
        coordinator = SharedServers.loneCoordinator("reads", data, closeLater(ProcessReaper.start(data)));
    }

    @Override
    Database createDatabase() {
        return postgres.createDatabase();
    }

    @Override
    Map<String, String> startCoordinators() {
        coordinator.start();
        coordinator.awaitReady();
        return Map.of("concordat.coordinator.urls", coordinator.url().toString());
    }

    @Test
    void snapshotOutlivesTheCoordinator() throws Exception {
        try {
            assertThat(read(() -> {
                        transfer();
                        coordinator.kill();
                        return front.call(a, "find");
                    }))
                    .isEqualTo(100);
            assertThatThrownBy(() -> front.bean(GlobalTransactionTemplate.class).execute(BOTH, transaction -> 0))
                    .isInstanceOf(SnapshotUnavailableException.class)
                    .hasMessageContaining("failover");
        } finally {
            startCoordinators();
        }
        assertThat(read(() -> front.call(a, "find"))).isEqualTo(99);
    }

    @Test
    void promotedStandbyFailsTheReadAndServesTheNextOne() throws Exception {
        LocalPostgres primary = closeLater(InstalledPostgres.preferredIn(LocalPostgres::start));
        Database database = primary.createDatabase();
        execute(database, "create table wallet as select 1 as id, 100::bigint as balance");
        LocalPostgres standby = closeLater(primary.startStandby());
        String url = "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d/%s?targetServerType=primary"
                .formatted(primary.port(), standby.port(), database.name());
        Map<String, String> settings = new HashMap<>(coordinators);
        settings.put("concordat.participant.asynchronous-replicas", "allow");
        GlobalTransactionOptions options = BOTH.withSnapshot("replicated");
        try (WalletService service = WalletService.start(
                "replicated",
                new Database(database.name(), url, database.user(), database.password()),
                true,
                settings)) {
            assertThatThrownBy(() -> read(front, options, () -> {
                        primary.stop();
                        standby.promote();
                        return front.call(service, "read-only");
                    }))
                    .isInstanceOf(SnapshotUnavailableException.class)
                    .hasMessageContaining("failed over");

            await().atMost(LIMIT)
                    .ignoreException(SnapshotUnavailableException.class)
                    .until(() -> read(front, options, () -> front.call(service, "read-only")) == 100);
        }
    }
}
