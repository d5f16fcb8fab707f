package dev.concordat.verification.incidents;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts and calls processes of {@link ScriptApplication}, with the README's settings and default pools. Closing kills them. */
final class ScriptServices implements AutoCloseable {

    static final int ROWS = 2_000;
    static final String SECRET = UUID.randomUUID().toString();

    /** Libraries of the bookshop that would only slow the start down. */
    private static final Pattern UNUSED = Pattern.compile(
            "-data-|spring-cloud|feign|netty|reactor|webflux|webclient|codec|aspect|artemis|grpc|eclipse|hibernate|jpa|jakarta.persistence|-orm"
                    + "|httpclient5|httpcore5|jetty|okhttp|flyway");

    private final Http http = new Http(ServiceProcess.LIMIT);
    private final Path directory = Files.createTempDirectory("concordat-scripts-");
    private final ProcessReaper reaper = ProcessReaper.start(directory);
    private final Path jar;
    private final URI coordinator;

    ScriptServices(URI coordinator) throws IOException {
        List<Path> entries = ServiceJar.classPath().stream()
                .filter(entry ->
                        !UNUSED.matcher(String.valueOf(entry.getFileName())).find())
                .toList();
        this.jar = ServiceJar.of(ScriptApplication.class, entries, directory);
        this.coordinator = coordinator;
    }

    static Database withItems(Database database) {
        SharedServers.execute(
                database,
                "create table item (id integer primary key, n integer not null)",
                IntStream.range(0, ROWS)
                        .mapToObj(id -> "(" + id + ", 0)")
                        .collect(Collectors.joining(", ", "insert into item values ", "")));
        return database;
    }

    static int writes(Database database, int row) {
        return Integer.parseInt(SharedServers.query(database, "select n from item where id = " + row)
                .getFirst());
    }

    static boolean isLocked(Database database, int row) {
        return SharedServers.query(database, "select n from item where id = " + row + " for update skip locked")
                .isEmpty();
    }

    /** Returns the step that writes a row in another service. */
    static String call(URI service, int row) {
        return "call " + service + "/rows/" + row;
    }

    /** Starts an instance of the service that is named after the database, without waiting. */
    JavaProcess start(Database database, Map<String, String> extra) {
        int port = Ports.free();
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", String.valueOf(port));
        settings.put("spring.application.name", database.name().replace('_', '-'));
        settings.put("spring.datasource.url", database.url());
        settings.put("spring.datasource.username", database.user());
        settings.put("spring.datasource.password", database.password());
        // A commit does not wait long for a service or database that a test has stopped.
        settings.put("concordat.await-completion", "1s");
        settings.put("concordat.coordinator.urls", coordinator.toString());
        settings.put("concordat.propagation.hosts", "127.0.0.1");
        settings.put("concordat.propagation.secrets", SECRET);
        settings.put("concordat.propagation.accept-unsigned", "false");
        settings.putAll(extra);
        return ServiceProcess.start(
                database.name() + "-" + port, jar, List.of(), settings, URI.create("http://127.0.0.1:" + port), reaper);
    }

    CompletableFuture<String> run(JavaProcess initiator, String method, String... steps) {
        return post(initiator.url(), "/run/" + method, String.join("\n", steps));
    }

    void awaitPaused(JavaProcess initiator, int count) {
        await().atMost(ServiceProcess.LIMIT)
                .until(() -> post(initiator.url(), "/paused", "").join().equals(String.valueOf(count)));
    }

    void resume(JavaProcess initiator, int count) {
        post(initiator.url(), "/resume/" + count, "").join();
    }

    /** Returns the body of the response, or the failure. */
    CompletableFuture<String> post(URI service, String path, String body) {
        return bodyOrFailure(http.sendAsync("POST", service.resolve(path), "text/plain", body));
    }

    CompletableFuture<String> send(String method, URI url) {
        return bodyOrFailure(http.sendAsync(method, url));
    }

    CompletableFuture<String> postWithHeader(URI url, String header, String value) {
        return bodyOrFailure(http.withHeaders(Map.of(header, value)).sendAsync("POST", url));
    }

    private static CompletableFuture<String> bodyOrFailure(CompletableFuture<HttpResponse<String>> response) {
        return response.thenApply(HttpResponse::body).exceptionally(Throwable::toString);
    }

    @Override
    public void close() {
        reaper.close();
        http.client().shutdownNow();
    }
}
