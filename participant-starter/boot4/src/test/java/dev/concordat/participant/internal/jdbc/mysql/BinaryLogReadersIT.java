package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.NeedsLocalMySql;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** Starts a service whose user sees the readers of the binary log. */
@Tag("slow")
@Tag("mysql")
@NeedsLocalMySql
class BinaryLogReadersIT {

    @AutoClose
    private final LocalMySql server = LocalMySql.start("--server-id=1", "--log-bin", "--sync-binlog=1");

    @AutoClose
    private final StubCoordinator coordinator = new StubCoordinator();

    private final Database database = server.createDatabase();

    @Test
    void onlyAReaderThatRegistersAsAReplicaStopsTheStart() throws IOException {
        server.execute("grant process on *.* to " + database.user());
        try (BinaryLogReader backup = new BinaryLogReader(server.port(), 2, false)) {
            assertThat(new JdbcTemplate(JdbcFixture.dataSource(database))
                            .query("show processlist", (row, number) -> row.getString("Command")))
                    .contains("Binlog Dump");
            if (!server.isMariaDb()) {
                assertThatThrownBy(this::startService).hasStackTraceContaining("so they are asynchronous");
                server.execute("grant replication slave on *.* to " + database.user());
            }
            startService();

            try (BinaryLogReader replica = new BinaryLogReader(server.port(), 3, true)) {
                assertThatThrownBy(this::startService).hasStackTraceContaining("so they are asynchronous");
            }
        }
    }

    private void startService() {
        new MySqlService(coordinator, Map.of("orders", database)).close();
    }
}
