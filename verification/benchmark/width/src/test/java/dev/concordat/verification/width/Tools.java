package dev.concordat.verification.width;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.stack.AuditCommand;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.Database;
import java.time.Duration;
import java.time.Instant;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.JsonNode;

/**
 * Measures the elapsed time of an operator's tools, whose work is mostly in the database. Their tables are filled with
 * copies of a real row, because real transactions would take longer than the whole benchmark.
 */
record Tools(Servers servers, Subject starter) {

    static final String HISTORY = "history: search for a quiet participant in 1,000 rows";
    static final String AUDIT = "`audit` of 100 fence rows";

    private static final int SEARCHES = 21;

    /** Needs a history that has one transaction of the caller, and then one of the callee. */
    Row history(Database history) {
        JdbcTemplate jdbc = jdbc(history);
        await().ignoreExceptions().until(() -> count(jdbc, "history_transaction") == 2);
        String newest = jdbc.queryForObject("select max(id) from history_transaction", String.class);
        RestClient client = RestClient.create(servers.coordinator());
        Runnable search = () -> assertThat(client.get()
                        .uri("/v1/history?participant=caller")
                        .retrieve()
                        .requiredBody(JsonNode.class)
                        .path("items"))
                .hasSize(1);
        double[] micros = atEachSize(1_000, rows -> {
            jdbc.update("""
                    insert into history_transaction
                    select copy.* from history_transaction original, generate_series(?, ?) n,
                        jsonb_populate_record(original, jsonb_build_object('id', left(id, 20) || lpad(n::text, 6, '0'))) copy
                    where original.id = ?""", count(jdbc, "history_transaction") + 1, rows, newest);
            jdbc.execute("vacuum analyze history_transaction");
            return Row.median(IntStream.range(0, SEARCHES).mapToDouble(i -> elapsedMicros(search)));
        });
        return row(HISTORY, micros, 1);
    }

    /** Needs a fence row in the callee's database. The copies are older than the coordinator remembers. */
    Row audit() {
        Database database = starter.databases().getLast();
        JdbcTemplate jdbc = jdbc(database);
        AuditCommand audit =
                AuditCommand.of(CoordinatorLauncher.builtJar(), servers.coordinator(), starter.databases());
        double[] micros = atEachSize(100, rows -> {
            addFenceRows(jdbc, rows);
            return elapsedMicros(() -> {
                AuditCommand.Result result = audit.run(database.user(), "--json");
                assertThat(result.code()).as(result.toString()).isZero();
                assertThat(result.json()
                                .path("databases")
                                .get(1)
                                .path("fenceRows")
                                .asInt())
                        .isEqualTo(rows);
            });
        });
        return row(AUDIT, micros, 10);
    }

    private static void addFenceRows(JdbcTemplate jdbc, int total) {
        String cluster = jdbc.queryForObject("select max(coordinator) from concordat_fence", String.class);
        long created = Instant.now().minus(Duration.ofHours(12)).toEpochMilli();
        int present = count(jdbc, "concordat_fence");
        jdbc.update("insert into concordat_fence (transaction_id, branch, participant, kind, coordinator) values "
                + IntStream.range(present, total)
                        .mapToObj(n -> Row.format(
                                "('%s', '1', 'callee', 'work', '%s')",
                                TransactionId.of(created + n, new byte[TransactionId.RANDOM_BYTES]), cluster))
                        .collect(Collectors.joining(",")));
    }

    private static double[] atEachSize(int usual, IntToDoubleFunction micros) {
        return IntStream.of(usual, 10 * usual, 100 * usual).mapToDouble(micros).toArray();
    }

    /** Returns a row, where each size has that many times the units of the previous one. */
    private static Row row(String label, double[] micros, int units) {
        String growth = Row.format("%.2f / %.2f", micros[1] / micros[0] / units, micros[2] / micros[1] / units);
        return new Row(label, Row.format("%,.0f elapsed", micros[0]), "", growth, "", "");
    }

    private static double elapsedMicros(Runnable work) {
        long begin = System.nanoTime();
        work.run();
        return (System.nanoTime() - begin) / 1e3;
    }

    private static int count(JdbcTemplate jdbc, String table) {
        return jdbc.queryForObject("select count(*) from " + table, Integer.class);
    }

    private static JdbcTemplate jdbc(Database database) {
        return new JdbcTemplate(new DriverManagerDataSource(database.url(), database.user(), database.password()));
    }
}
