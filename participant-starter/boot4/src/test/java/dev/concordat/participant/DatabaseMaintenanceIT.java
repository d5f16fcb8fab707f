package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests a service on a server with few slots, whose database is the source of a real logical subscription. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class DatabaseMaintenanceIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String ID = "01ARYZ6S41ZZZZZZZZZZZZZZZZ";

    @Test
    void startsWithWarningsWhoseRemedyKeepsReplicationWorkingThroughAPurge(CapturedOutput output) throws Exception {
        try (LocalPostgres server = startServer();
                StubCoordinator coordinator = new StubCoordinator()) {
            Database source = server.createDatabase("source");
            Database replica = superuser(server.createDatabase("replica"));
            subscribe(server, source, replica);

            try (RunningNotes service =
                    RunningNotes.start(source, "bank", coordinator, "concordat.participant.fence-retention=1s")) {
                assertThat(output.getOut())
                        .containsOnlyOnce("max_prepared_transactions=6, connections=10, neededByThisInstance=12")
                        .contains("restart PostgreSQL")
                        .doesNotContain("publication=listed");
                Matcher remedy =
                        Pattern.compile("publication=everything, sql=(.*;)").matcher(output.getOut());
                assertThat(remedy.find()).as("a warning about the publication").isTrue();

                service.execute("insert into concordat_fence values ('" + ID + "', '1', 'bank', 'work', 'concordat');"
                        + " insert into note values ('first')");
                await().atMost(LIMIT).until(() -> log(server).contains("\"public.concordat_fence\" does not exist"));
                execute(replica, remedy.group(1));
                await().atMost(LIMIT).until(() -> notes(replica) == 1);

                await().atMost(LIMIT)
                        .until(() -> coordinator.requests().stream()
                                .anyMatch(request -> request.body().contains(ID)));
                assertThat(service.fence()).as("not reported as forgotten").hasSize(1);
                coordinator.respondWith(DatabaseMaintenanceIT::forgetting);
                await().atMost(LIMIT).until(() -> service.fence().isEmpty());
                service.execute("insert into note values ('second')");
                await().atMost(LIMIT).until(() -> notes(replica) == 2);
            }
        }
    }

    private static LocalPostgres startServer() throws SQLException {
        LocalPostgres server = LocalPostgres.start();
        execute(server.admin(), "alter system set wal_level = logical");
        execute(server.admin(), "alter system set wal_retrieve_retry_interval = '100ms'");
        execute(server.admin(), "alter system set max_prepared_transactions = 6");
        server.stop();
        server.restart();
        return server;
    }

    /** On one server, the slot has to be created apart from the subscription. */
    private static void subscribe(LocalPostgres server, Database source, Database replica) throws SQLException {
        execute(source, "create table note (text text primary key)");
        execute(replica, "create table note (text text primary key)");
        execute(superuser(source), "create publication everything for all tables");
        execute(superuser(source), "create publication listed for table note");
        execute(superuser(source), "select pg_create_logical_replication_slot('everything', 'pgoutput')");
        execute(
                replica,
                "create subscription everything connection 'host=127.0.0.1 port=" + server.port()
                        + " dbname=source user=postgres' publication everything"
                        + " with (create_slot = false, copy_data = false)");
    }

    private static StubCoordinator.Response forgetting(StubCoordinator.Request request) {
        return request.path().endsWith("/outcomes")
                ? new StubCoordinator.Response(
                        200,
                        "{\"outcomes\":[{\"transaction\":\"" + ID
                                + "\",\"branch\":\"1\",\"outcome\":\"abort\",\"forgottenBy\":\"concordat\"}]}")
                : StubCoordinator.committing(request);
    }

    private static String log(LocalPostgres server) throws IOException {
        return Files.readString(server.log());
    }

    private static Database superuser(Database database) {
        return new Database(database.name(), database.url(), "postgres", "");
    }

    private static int notes(Database database) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select count(*) from note")) {
            row.next();
            return row.getInt(1);
        }
    }

    private static void execute(Database database, String sql) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
