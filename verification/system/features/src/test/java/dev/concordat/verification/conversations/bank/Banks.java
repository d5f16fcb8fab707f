package dev.concordat.verification.conversations.bank;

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
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;

/** Starts and calls processes of {@link BankApplication}. Closing kills those that still run. */
final class Banks implements AutoCloseable {

    static final int ACCOUNTS = 100;

    /** Libraries of the bookshop that would only slow the start down. */
    private static final String UNUSED =
            "-data-|spring-cloud|feign|netty|reactor|webflux|webclient|codec|aspect|security";

    private static final String JPA = "|hibernate|jpa|jakarta.persistence|-orm";

    private final Http http = new Http(ServiceProcess.LIMIT);
    private final ProcessReaper leash;
    private final Path jar;
    private final boolean jpa;

    /** With {@code jpa}, the banks use its transaction manager and open-in-view. */
    Banks(boolean jpa) throws IOException {
        Path directory = Files.createTempDirectory("concordat-banks-");
        Pattern unused = Pattern.compile(jpa ? UNUSED : UNUSED + JPA);
        List<Path> classPath = ServiceJar.classPath().stream()
                .filter(entry ->
                        !unused.matcher(String.valueOf(entry.getFileName())).find())
                .toList();
        this.jpa = jpa;
        this.leash = ProcessReaper.start(directory);
        this.jar = ServiceJar.of(BankApplication.class, classPath, directory);
    }

    static Database createDatabase(String name) {
        Database database = SharedServers.shared().createDatabase(name);
        SharedServers.execute(
                database,
                "create table account (id integer primary key, postings integer not null)",
                "insert into account select generate_series(0, " + (ACCOUNTS - 1) + "), 0");
        return database;
    }

    /** Returns the committed number of postings of each account. */
    static List<Integer> postings(Database database) {
        return SharedServers.query(database, "select postings from account order by id").stream()
                .map(Integer::valueOf)
                .toList();
    }

    /** Starts an instance without waiting. */
    JavaProcess start(String name, Database database, Map<String, String> extra) {
        int port = Ports.free();
        Map<String, String> settings = new LinkedHashMap<>(extra);
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", String.valueOf(port));
        settings.put("spring.application.name", database.name().replace('_', '-'));
        settings.put("spring.autoconfigure.exclude", "");
        settings.put("spring.datasource.url", database.url());
        settings.put("spring.datasource.username", database.user());
        settings.put("spring.datasource.password", database.password());
        settings.put(
                "concordat.coordinator.urls",
                SharedServers.shared().coordinator().toString());
        settings.put("concordat.propagation.hosts", "127.0.0.1");
        if (jpa) {
            // Some transfers deliberately run each step in a local transaction of its own.
            settings.put("concordat.participant.missing-transactional", "allow");
            settings.put("spring.main.sources", ViewController.class.getName());
        }
        return ServiceProcess.start(name, jar, List.of(), settings, URI.create("http://127.0.0.1:" + port), leash);
    }

    /** Sends a request, and returns the body of its response. */
    CompletableFuture<String> post(JavaProcess bank, String path, Object body) {
        return http.sendJsonAsync(
                        "POST",
                        URI.create(bank.url() + path),
                        JsonMapper.shared().writeValueAsString(body))
                .thenApply(HttpResponse::body);
    }

    @Override
    public void close() {
        leash.close();
        http.client().shutdownNow();
    }
}
