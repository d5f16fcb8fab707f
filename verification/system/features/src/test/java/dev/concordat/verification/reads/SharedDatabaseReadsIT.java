package dev.concordat.verification.reads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.MySqlServer;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Tests that a cut covers the branches of a service that shares a database and has deregistered. */
@Tag("slow")
class SharedDatabaseReadsIT {

    @Test
    void postgresReadFailsUntilTheStoppedServiceHasFinishedItsCommit() throws Exception {
        try (LocalPostgres postgres = LocalPostgres.start()) {
            readAroundAStoppedWriter("shared-pg", postgres.createDatabase());
        }
    }

    @Test
    @Tag("slow")
    void mariaDbReadFailsUntilTheStoppedServiceHasFinishedItsCommit() throws Exception {
        readAroundAStoppedWriter("shared-maria", MySqlServer.shared().createDatabase());
    }

    private static void readAroundAStoppedWriter(String name, Database database) throws Exception {
        Schemas.migrate(
                database,
                "create table wallet (id int primary key, balance bigint)",
                "insert into wallet values (1, 100)");
        Map<String, String> settings = Map.of(
                "concordat.coordinator.urls",
                SharedServers.shared().coordinator().toString(),
                "concordat.participant.drain",
                "0s");
        String writerName = name + "-writer";
        GlobalTransactionOptions snapshot =
                GlobalTransactionOptions.DEFAULTS.withSnapshot(name).withPropagation(Propagation.REQUIRES_NEW);
        try (WalletService owner = WalletService.start(name, database, true, settings)) {
            GlobalTransactionTemplate template = owner.bean(GlobalTransactionTemplate.class);
            var balance = owner.bean(JdbcClient.class)
                    .sql("select balance from wallet")
                    .query(Long.class);

            // Only a prepared branch outlives its instance.
            GlobalTransactionOptions early = GlobalTransactionOptions.DEFAULTS.withPrepare(Prepare.ON_RETURN);
            template.execute(early.withAwaitCompletion(Duration.ZERO), transaction -> {
                try (WalletService writer = WalletService.start(writerName, database, false, settings)) {
                    owner.call(writer, "add/1");
                }
                return assertThat(ConsistentReadCases.read(owner, snapshot, balance::single))
                        .as("while the branch is undecided")
                        .isEqualTo(100);
            });

            assertThatThrownBy(() -> template.execute(snapshot, transaction -> balance.single()))
                    .isInstanceOf(SnapshotUnavailableException.class)
                    .hasMessageContaining(writerName);

            try (WalletService restarted = WalletService.start(writerName, database, false, settings)) {
                await().atMost(ConsistentReadCases.LIMIT).until(() -> owner.call(restarted, "jdbc") == 101);
            }
            assertThat(ConsistentReadCases.read(owner, snapshot, balance::single))
                    .isEqualTo(101);
        }
    }
}
