package dev.concordat.verification.reads;

import static dev.concordat.verification.site.SharedServers.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.participant.internal.feature.snapshot.SnapshotLookup;
import dev.concordat.participant.internal.feature.snapshot.SnapshotSession;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.site.SingleNodeCluster;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Tests consistent reads on MariaDB, with two clusters of real coordinators. */
@Tag("slow")
class MariaDbClustersReadsIT extends ConsistentReadCases {

    @Override
    Database createDatabase() {
        return MySqlServer.shared().createDatabase();
    }

    @Override
    Map<String, String> startCoordinators() throws IOException {
        Path data = Files.createTempDirectory("concordat-reads-");
        JavaProcess second = SingleNodeCluster.start("reads", data, closeLater(ProcessReaper.start(data)));
        URI first = SharedServers.shared().coordinator();
        second.awaitReady();
        return Map.of(
                "concordat.coordinator.urls",
                first.toString(),
                "concordat.coordinator.clusters.reads.urls",
                second.url().toString());
    }

    @Test
    void initiatorThatOmitsAClusterGetsNoSnapshot() {
        try (WalletService initiator = WalletService.start(
                "one-cluster",
                null,
                false,
                Map.of(
                        "concordat.coordinator.urls",
                        SharedServers.shared().coordinator().toString()))) {
            assertThatThrownBy(() ->
                            initiator.bean(GlobalTransactionTemplate.class).execute(BOTH, transaction -> 0))
                    .isInstanceOf(SnapshotUnavailableException.class);
        }
    }

    @Test
    void sessionThatLostItsTransactionFailsTheRead() {
        assertThatThrownBy(() -> read(() -> {
                    for (SnapshotSession session :
                            a.bean(SnapshotLookup.class).sessions().values()) {
                        session.connection().rollback();
                    }
                    return front.call(a, "jdbc");
                }))
                .isInstanceOf(SnapshotUnavailableException.class)
                .hasMessageContaining("wallet-a cannot read its snapshot");
    }

    @Test
    void queryThatWouldReturnCurrentRowsFailsTheRead() throws Exception {
        Schemas.migrate(
                databaseA,
                "create table rate (percent int) engine = MyISAM",
                "create view rates as select * from rate",
                "create view all_rates as select * from rates",
                "create table loan (rate int)");
        MySqlServer.shared().execute("set global log_bin_trust_function_creators = 1");
        execute(
                databaseA,
                "create function latest() returns bigint reads sql data return (select balance from wallet lock in share mode)");

        for (String sql : List.of(
                "select * from rate",
                "select * from wallet w, `rate` r",
                "select * from all_rates",
                "select latest()")) {
            assertThatThrownBy(() -> readRows(sql), sql)
                    .isExactlyInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("InnoDB");
        }
        assertThatThrownBy(() -> readRows("select found_rows()")).isExactlyInstanceOf(BranchRefusedException.class);
        assertThat(readRows("select 1, rate from loan l where l.rate > 0 order by 1, rate"))
                .isEmpty();
    }

    private List<?> readRows(String sql) throws Exception {
        return read(a, BOTH, () -> a.bean(JdbcClient.class).sql(sql).query().listOfRows());
    }
}
