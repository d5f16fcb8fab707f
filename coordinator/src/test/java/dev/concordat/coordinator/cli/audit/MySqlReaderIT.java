package dev.concordat.coordinator.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.LostDecision;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.XaName;
import dev.concordat.protocol.internal.XaNames;
import dev.concordat.protocol.internal.XaTimeouts;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests reading a real MariaDB or MySQL server, under the URLs of both drivers. */
@Tag("mysql")
class MySqlReaderIT {

    private static final Path FENCE =
            Path.of("../db-migrations/src/main/resources/db/participant-mysql/V1__concordat_fence.sql");
    private static final TransactionId ID = new TransactionId("01ARZ3NDEKTSV4RRFFQ69G5FAV");
    private static final Duration HOUR = Duration.ofHours(1);

    private final Database database = withFence();

    private static Database withFence() {
        Database created = MySqlServer.shared().createDatabase();
        try {
            run(
                    created,
                    Files.readString(FENCE).replaceAll("(?m)^--.*", "").strip().split(";", 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return created;
    }

    private static void run(Database target, String... statements) {
        try (Connection connection = target.connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String row(String branch, String kind) {
        return "insert into concordat_fence values ('%s', '%s', 'bank', '%s', 'main', %s - interval 5 minute)"
                .formatted(ID, branch, kind, XaTimeouts.createdAt(Duration.ofSeconds(45)));
    }

    private static DatabaseReader reader(Database target) {
        return new DatabaseReader(
                "db",
                DatabaseUrl.parse(target.url()),
                "main",
                target.user(),
                new Secrets(null, "other", target.password()),
                ReadLimits.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource({"MARIADB, 30000, 30", "MYSQL, 1131376227, 45", "MYSQL, padded, 45"})
    void readsTheFenceAndOnlyItsOwnPreparedBranches(MySqlDriver driver, String formatId, int timeoutSeconds) {
        String qualifier = XaNames.qualifier("bank", database.name(), "main");
        String xid = formatId.equals("padded")
                ? XaName.padded(ID + ":3", qualifier).sql()
                : "'%s:3','%s',%s".formatted(ID, qualifier, formatId);
        String prepare = (MySqlServer.shared().isMariaDb() ? "set statement pseudo_slave_mode = 1 for " : "")
                + "xa prepare " + xid;
        run(
                database,
                row("1", "work"),
                row("2", "tombstone"),
                "xa start " + xid,
                row("3", "work"),
                "xa end " + xid,
                prepare);
        Database neighbour = withFence();
        run(neighbour, row("3", "work"));

        DatabaseReading reading = reader(driver.of(database)).readRecent(HOUR);

        assertThat(reading.fence())
                .extracting(found -> found.name().branch() + " " + found.isWork())
                .containsExactlyInAnyOrder("1 true", "2 false");
        assertThat(reading.oldestRow())
                .isBetween(Instant.now().minus(HOUR.dividedBy(2)), Instant.now().minusSeconds(299));
        assertThat(reading.prepared()).singleElement().satisfies(branch -> {
            assertThat(branch.cluster()).isEqualTo("main");
            assertThat(branch.timeout()).hasSeconds(timeoutSeconds);
            assertThat(branch.age()).isBetween(Duration.ofMinutes(5), HOUR.dividedBy(2));
        });
        assertThat(reader(neighbour).readRecent(HOUR).prepared()).isEmpty();
        assertThat(reader(database).readRecent(Duration.ofMinutes(1)).fence()).isEmpty();

        run(database, LostDecision.statement(reading.prepared().getFirst(), true));

        DatabaseReading after = reader(database).readByIds(List.of(ID));
        assertThat(after.prepared()).isEmpty();
        assertThat(after.fence()).hasSize(3);
    }

    @Test
    void reportsAMissingFence() {
        assertThat(reader(MySqlServer.shared().createDatabase())
                        .readRecent(HOUR)
                        .hasFence())
                .isFalse();
    }

    @Test
    void wrongPasswordNamesTheVariable() {
        Database wrong = new Database(database.name(), database.url(), database.user(), "wrong");

        assertThatThrownBy(() -> reader(wrong).readRecent(HOUR))
                .isInstanceOf(ClientFailure.class)
                .hasMessageContaining("MYSQL_PWD");
    }
}
