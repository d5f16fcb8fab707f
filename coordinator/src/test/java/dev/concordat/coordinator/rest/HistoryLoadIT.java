package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.disk.TestDisk;
import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.PostgresSite;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that failures of the history database affect no commit, and that every transaction is stored once afterwards.
 * {@code -Dhistory.transactions=100000} makes it a chaos run, in which the database's disk really fills up (Linux,
 * root).
 */
@SequentialApplicationTests
@Timeout(1_800)
@Tag("campaign")
class HistoryLoadIT {

    private static final int TRANSACTIONS = Integer.getInteger("history.transactions", 1_000);
    private static final boolean IS_LONG_RUN = TRANSACTIONS >= 10_000;

    /** How long a slow database takes for a statement. */
    private static final int SLOW_SECONDS = IS_LONG_RUN ? 10 : 4;

    private static final int CLIENTS = IS_LONG_RUN ? 32 : 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final String SLOW = """
            create function slow() returns trigger language plpgsql as
                'begin perform pg_sleep(%d); return null; end';
            create trigger slow before insert on history_feed for each statement execute function slow()
            """.formatted(SLOW_SECONDS);

    private static final String FULL = """
            create function full_disk() returns trigger language plpgsql as
                'begin raise exception ''could not extend file: No space left on device'' using errcode = ''53100''; end';
            create trigger no_space before insert on history_transaction for each statement execute function full_disk()
            """;

    /** An action that may throw any exception. */
    private interface Step {
        void run() throws Exception;
    }

    private static final String NONE = "all is well";

    private static final String COMMIT =
            "{\"branches\":[{\"branch\":\"1\",\"participant\":\"bank-a\",\"vote\":\"prepared\"}]}";

    /** A node and the database of its history. */
    private record Fixture(Database database, RunningNode node) implements AutoCloseable {

        void run(String sql) throws SQLException {
            try (Connection connection = database.connect();
                    Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }

        long rows() throws SQLException {
            try (Connection connection = database.connect();
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("select count(*) from history_transaction")) {
                rows.next();
                return rows.getLong(1);
            }
        }

        @Override
        public void close() {
            node.close();
        }
    }

    @TempDir
    private Path directory;

    private final Set<String> committed = ConcurrentHashMap.newKeySet();

    @Test
    void historyFailuresAffectNoCommitAndLoseNoTransaction() throws Exception {
        try (LocalPostgres server = LocalPostgres.start();
                FixedResultParticipant bank = new FixedResultParticipant("done", "");
                Fixture fixture = start(server.createDatabase(), bank)) {
            during(NONE, () -> {}, fixture, () -> {});
            during("killed", server::crash, fixture, server::restart);
            during("slow", () -> fixture.run(SLOW), fixture, () -> fixture.run("drop trigger slow on history_feed"));
            during(
                    "full",
                    () -> fixture.run(FULL),
                    fixture,
                    () -> fixture.run("drop trigger no_space on history_transaction"));
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "history.transactions", matches = "\\d{5,}")
    void fullHistoryDiskAffectsNoCommitAndLosesNoTransaction() throws Exception {
        try (TestDisk disk = TestDisk.inMemory(2_000)) {
            PostgresSite place = new PostgresSite(
                    List.of(),
                    "127.0.0.1",
                    Ports.free(),
                    disk.directory().resolve("server"),
                    directory.resolve("postgres.log"),
                    null);
            Path ballast = disk.directory().resolve("ballast");
            try (LocalPostgres server = LocalPostgres.start(place);
                    FixedResultParticipant bank = new FixedResultParticipant("done", "");
                    Fixture fixture = start(server.createDatabase(), bank)) {
                during(NONE, () -> {}, fixture, () -> {});
                during("disk full", () -> fill(ballast), fixture, () -> {
                    Files.delete(ballast);
                    // The database server exits if it cannot even write that it failed.
                    if (!server.isAlive()) {
                        server.restart();
                    }
                });
            }
        }
    }

    private Fixture start(Database database, FixedResultParticipant bank) {
        RunningNode node = RunningNode.start(
                directory.resolve("node"),
                "--concordat.history.url=" + database.url(),
                "--concordat.history.username=" + database.user(),
                "--concordat.history.password=" + database.password());
        String lease = "{\"url\":\"" + bank.url() + "\",\"ttl\":\"PT1H\"}";
        assertThat(node.put("/v1/participants/bank-a/instances/1", lease).status())
                .isEqualTo(200);
        return new Fixture(database, node);
    }

    /** Commits during a fault, and afterwards compares the history with all transactions committed so far. */
    private void during(String fault, Step begin, Fixture fixture, Step end) throws Exception {
        begin.run();
        long begun = System.nanoTime();
        List<Duration> times = commitMany(fixture.node(), TRANSACTIONS / 4);
        long elapsed = Duration.ofNanos(System.nanoTime() - begun).toMillis();
        if (!fault.equals(NONE)) {
            assertThat(lag(fixture.node())).as("what " + fault + " holds back").isPositive();
        }
        end.run();
        long done = System.nanoTime();
        await(fault)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> fixture.rows() == committed.size());
        System.out.printf(
                "history %-11s %6d commits, %4d a second; median %d ms, 99 %% %d ms, slowest %d ms; complete after %d ms%n",
                fault,
                times.size(),
                times.size() * 1_000L / elapsed,
                times.get(times.size() / 2).toMillis(),
                times.get(times.size() * 99 / 100).toMillis(),
                times.getLast().toMillis(),
                Duration.ofNanos(System.nanoTime() - done).toMillis());
        assertThat(found(fixture.node())).as("after " + fault).isEqualTo(committed);
        assertThat(slowest(times)).as("slowest commit, " + fault).isLessThan(Duration.ofSeconds(SLOW_SECONDS));
    }

    /**
     * During a full build, a few commits may wait as long for a CPU as for a slow statement. If commits waited for the
     * history, all clients would wait at the same time, which affects more than 1% of the commits.
     */
    private static Duration slowest(List<Duration> sorted) {
        return IS_LONG_RUN ? sorted.getLast() : sorted.get(sorted.size() * 99 / 100 - 1);
    }

    /** Commits from several clients without pauses, and returns the latencies in ascending order. */
    private List<Duration> commitMany(RunningNode node, int many) throws Exception {
        List<Duration> times = new ArrayList<>();
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<List<Duration>>> running = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                running.add(clients.submit(() -> Stream.generate(() -> commit(node))
                        .limit((many + CLIENTS - 1) / CLIENTS)
                        .toList()));
            }
            for (Future<List<Duration>> client : running) {
                times.addAll(client.get());
            }
        }
        times.sort(null);
        return times;
    }

    private Duration commit(RunningNode node) {
        String id = node.newId().value();
        long begun = System.nanoTime();
        Response response = node.post("/v1/transactions/" + id + "/commit", COMMIT);
        Duration time = Duration.ofNanos(System.nanoTime() - begun);
        assertThat(response.status()).isEqualTo(200);
        committed.add(id);
        return time;
    }

    /** Returns the history's lag in seconds, as shown to operators. */
    private static double lag(RunningNode node) {
        return node.get("/actuator/prometheus")
                .response()
                .body()
                .lines()
                .filter(line -> line.startsWith("concordat_history_lag "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .findFirst()
                .orElseThrow();
    }

    /** Returns all transactions in the history, page by page, and asserts that none appears twice. */
    private static Set<String> found(RunningNode node) {
        Set<String> found = new HashSet<>();
        String next = "";
        do {
            Response page = node.get("/v1/history?status=committed&limit=500" + next);
            page.json()
                    .path("items")
                    .forEach(item -> assertThat(
                                    found.add(item.path("transaction").asString()))
                            .isTrue());
            next = page.text("next").isEmpty() ? "" : "&after=" + page.text("next");
        } while (!next.isEmpty());
        return found;
    }

    /** Writes until the disk is full. */
    private static void fill(Path ballast) throws IOException {
        byte[] block = new byte[1 << 20];
        try (OutputStream out = Files.newOutputStream(ballast)) {
            while (true) {
                out.write(block);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space left");
        }
    }
}
