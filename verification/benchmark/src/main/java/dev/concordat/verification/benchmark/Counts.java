package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.LocalPostgres;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Counts the messages and disk flushes per transfer. Unlike timings, these do not depend on the machine. */
final class Counts {

    private static final int TRANSFERS = 100;

    /** Long enough for decisions to be delivered and for other work of the last transfer to finish. */
    private static final long SETTLE_MILLIS = 1_000;

    /** An idle connection reports its flushes to the server's statistics only after ten seconds. */
    private static final long STATS_DELAY_MILLIS = 10_500;

    private static final Pattern STATEMENT = Pattern.compile("LOG: {2}(statement|execute [^:]*): ");
    private static final String REQUESTS = "http_server_requests_seconds_count";

    private final LocalPostgres postgres;
    private final HttpClient http = HttpClient.newHttpClient();

    Counts(LocalPostgres postgres) {
        this.postgres = postgres;
    }

    /** Returns a Markdown table, measured with one caller that sends transfers back to back. */
    String markdown(String title, Map<String, Subject> subjects) throws Exception {
        StringBuilder text = new StringBuilder("### " + title + ", counted for one transfer of one caller\n\n"
                + "| | statements | flushes of PostgreSQL | requests to coordinators | entries of their log"
                + " | messages with entries between them | their flushes | callbacks |\n"
                + "|---|---|---|---|---|---|---|---|\n");
        set("log_statement = 'all'");
        Thread.sleep(STATS_DELAY_MILLIS);
        try {
            for (Map.Entry<String, Subject> subject : subjects.entrySet()) {
                text.append("| ").append(subject.getKey());
                for (double count : countOf(subject.getValue())) {
                    text.append(String.format(Locale.ROOT, " | %.1f", count / TRANSFERS));
                }
                text.append(" |\n");
            }
        } finally {
            set("log_statement = 'none'");
        }
        return text.append('\n').toString();
    }

    /** Returns the counts in the table's column order. */
    private List<Double> countOf(Subject subject) throws Exception {
        List<ProcessHandle> nodes = subject.coordinators().isEmpty()
                ? List.of()
                : subject.processes().entrySet().stream()
                        .filter(process -> process.getKey().startsWith(Coordinators.NAME))
                        .map(Map.Entry::getValue)
                        .toList();
        double walSyncs = walSyncs();
        FlightRecorders recorders = FlightRecorders.start(nodes);
        Thread.sleep(SETTLE_MILLIS);
        double statements = statements();
        double requests = requests(subject);
        for (int i = 0; i < TRANSFERS; i++) {
            subject.transfer(Accounts.randomId(), Accounts.randomId());
        }
        Thread.sleep(SETTLE_MILLIS);
        double statementsAfter = statements();
        double requestsAfter = requests(subject);
        FlightRecorders.EventCounts events = recorders.stop();
        Thread.sleep(STATS_DELAY_MILLIS);
        return List.of(
                statementsAfter - statements,
                walSyncs() - walSyncs,
                requestsAfter - requests,
                (double) events.entries(),
                (double) events.messages(),
                (double) events.flushes(),
                (double) events.callbacks());
    }

    private void set(String setting) throws SQLException, InterruptedException {
        try (Connection connection = postgres.admin().connect();
                Statement statement = connection.createStatement()) {
            statement.execute("alter system set " + setting);
            statement.execute("select pg_reload_conf()");
        }
        Thread.sleep(SETTLE_MILLIS);
    }

    /** Counts the requests to the coordinators, excluding the benchmark's own actuator requests. */
    private double requests(Subject subject) throws IOException, InterruptedException {
        double requests = 0;
        for (URI coordinator : subject.coordinators()) {
            HttpRequest request = HttpRequest.newBuilder(coordinator.resolve("/actuator/prometheus"))
                    .build();
            requests += http.send(request, BodyHandlers.ofLines())
                    .body()
                    .filter(line -> line.startsWith(REQUESTS) && !line.contains("/actuator"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
        return requests;
    }

    private double statements() throws IOException {
        return STATEMENT.matcher(Files.readString(postgres.log())).results().count();
    }

    private double walSyncs() throws SQLException {
        try (Connection connection = postgres.admin().connect();
                Statement statement = connection.createStatement();
                ResultSet wal = statement.executeQuery("select wal_sync from pg_stat_wal")) {
            wal.next();
            return wal.getDouble(1);
        }
    }
}
