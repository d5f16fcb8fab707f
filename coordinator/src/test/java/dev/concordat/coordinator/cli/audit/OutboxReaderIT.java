package dev.concordat.coordinator.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.LostDecision;
import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests reading held messages, and the SQL that {@code lost} prints for them. */
class OutboxReaderIT {

    private static final Path SCRIPTS = Path.of("../db-migrations/src/main/resources/db");
    private static final TransactionId ID = new TransactionId("01ARZ3NDEKTSV4RRFFQ69G5FAV");

    @ParameterizedTest
    @CsvSource({"postgresql, participant", "mysql, participant-mysql"})
    void printedStatementsFinishHeldMessagesWithEvidence(String product, String fence) throws Exception {
        Database database = product.equals("mysql")
                ? MySqlServer.shared().createDatabase()
                : PostgresServer.shared().createDatabase();
        DatabaseReader reader = new DatabaseReader(
                "db",
                DatabaseUrl.parse(database.url()),
                "main",
                database.user(),
                new Secrets(null, database.password(), database.password()),
                ReadLimits.DEFAULT);
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            run(statement, Files.readString(SCRIPTS.resolve(fence + "/V1__concordat_fence.sql")));
            run(statement, Files.readString(SCRIPTS.resolve("outbox/" + product + "/R__concordat_outbox.sql")));
            for (String key : List.of("1.0outbox2@main", "2.0outbox", "3.0outbox2@other")) {
                run(
                        statement,
                        "insert into concordat_outbox (participant, channel, message_id, destination, lane, held_by, held_millis, size, metadata)"
                                + " values ('shop', 'kafka', '%s', 'orders', 0, '%s/%s', 30000, 2, '{}')"
                                        .formatted(key, ID, key));
            }

            List<PreparedBranch> held = reader.readByIds(List.of()).prepared().stream()
                    .sorted(Comparator.comparing(
                            branch -> branch.name().branch().value()))
                    .toList();
            assertThat(held).extracting(PreparedBranch::cluster).containsExactly("main", "main", "other");
            for (int repeat = 0; repeat < 2; repeat++) {
                run(statement, LostDecision.statement(held.get(0), true));
                run(statement, LostDecision.statement(held.get(1), false));
            }

            DatabaseReading after = reader.readByIds(List.of(ID));
            assertThat(after.prepared()).extracting(PreparedBranch::cluster).containsExactly("other");
            assertThat(after.fence())
                    .extracting(row -> row.name().branch() + " " + row.isWork())
                    .containsExactlyInAnyOrder("1.0outbox2 true", "2.0outbox false");
            assertThat(statement.executeUpdate("delete from concordat_outbox where held_by is null"))
                    .isOne();
        }
    }

    private static void run(Statement statement, String script) throws SQLException {
        for (String sql : script.replaceAll("(?m)^--.*", "").strip().split("(?m);$", 0)) {
            statement.execute(sql);
        }
    }
}
