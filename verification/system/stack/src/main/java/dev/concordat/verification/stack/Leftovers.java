package dev.concordat.verification.stack;

import dev.concordat.sample.driver.Queries;
import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds what finished transactions must not leave behind: prepared branches, sessions in a transaction, and admission
 * places. Background work has short transactions too, so repeat the search until it finds nothing.
 *
 * @param servers the administrator's login for each database server
 * @param instances the URL of each service instance, which must expose its metrics to Prometheus
 */
public record Leftovers(List<Database> servers, List<URI> instances) {

    private static final int TIMEOUT_MILLIS = 10_000;

    private static final String POSTGRES_SESSIONS = """
            select concat_ws(' ', datname, application_name, state, xact_start, query) as data from pg_stat_activity
            where xact_start is not null and backend_type = 'client backend' and pid <> pg_backend_pid()
            """;

    private static final String MYSQL_SESSIONS = """
            select concat_ws(' ', db, host, trx_state, trx_started, trx_query) as data
            from information_schema.innodb_trx join information_schema.processlist on id = trx_mysql_thread_id
            """;

    public Leftovers {
        servers = List.copyOf(servers);
        instances = List.copyOf(instances);
    }

    /** Returns one sentence per leftover. */
    public List<String> find() {
        List<String> found = new ArrayList<>();
        for (Database server : servers) {
            boolean postgres = server.url().startsWith("jdbc:postgresql:");
            Queries.forEachRow(
                    SampleDatabases.forDriver(server),
                    postgres ? "select gid as data from pg_prepared_xacts" : "xa recover",
                    row -> found.add("a branch is left prepared: " + row.getString("data")));
            Queries.forEachRow(
                    SampleDatabases.forDriver(server),
                    postgres ? POSTGRES_SESSIONS : MYSQL_SESSIONS,
                    row -> found.add("a session is left in a transaction: " + row.getString("data")));
        }
        for (URI instance : instances) {
            try {
                List<String> gauges = admissionGauges(instance);
                if (gauges.size() != 2 || !gauges.stream().allMatch(gauge -> gauge.endsWith(" 0.0"))) {
                    found.add("the admission places of " + instance + " are not all free: " + gauges);
                }
            } catch (IOException e) {
                found.add("the metrics of " + instance + " cannot be read: " + e);
            }
        }
        return found;
    }

    private static List<String> admissionGauges(URI instance) throws IOException {
        URLConnection connection =
                instance.resolve("/actuator/prometheus").toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.matches("concordat_conversations_(open|waiting)\\b.*"))
                    .toList();
        }
    }
}
