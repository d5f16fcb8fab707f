package dev.concordat.verification.width;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LauncherJar;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.TcpRelay;
import dev.concordat.verification.width.app.Case;
import dev.concordat.verification.width.app.Runs;
import dev.concordat.verification.width.app.Services;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.web.client.RestClient;

/** A JVM with the {@link Services}, with or without the starter. It reaches its databases through a counting relay. */
final class Subject implements AutoCloseable {

    private static final List<String> JVM = List.of(
            "--enable-native-access=ALL-UNNAMED",
            "-XX:+UseSerialGC",
            "-Xms1g",
            "-Xmx1g",
            "-XX:+UseTransparentHugePages",
            "-XX:MarkSweepAlwaysCompactCount=1");
    private static final String STARTER_PATHS = ".*/(protocol|db-migrations|participant-starter(/[^/]+)?)/target/.*";
    private static final int ROWS = 1_000;

    private final boolean hasStarter;
    private final List<Database> databases;
    private final List<SingleConnectionDataSource> connections;
    private final AtomicLong roundTrips = new AtomicLong();
    private final TcpRelay relay;
    private final JavaProcess process;
    private final RestClient client;

    /** The cost of one operation. */
    record Cost(double cpuMicros, double kilobytes, double roundTrips) {}

    Subject(boolean hasStarter, Servers servers) throws IOException {
        this.hasStarter = hasStarter;
        this.databases = List.of(servers.createDatabase(), servers.createDatabase());
        this.connections = databases.stream()
                .map(each -> new SingleConnectionDataSource(each.url(), each.user(), each.password(), true))
                .toList();
        connections.forEach(Subject::createTable);
        this.relay = TcpRelay.to(servers.databaseAddress(), connection -> new RoundTripCounter());
        URI url = URI.create("http://127.0.0.1:" + Ports.free());
        this.client = RestClient.builder()
                .requestFactory(new SimpleClientHttpRequestFactory())
                .baseUrl(url)
                .build();
        List<String> options = new ArrayList<>(JVM);
        options.addAll(List.of(
                "-Dcaller.port=" + url.getPort(),
                "-Dconcordat.coordinator.urls=" + servers.coordinator(),
                "-Dconcordat.propagation.hosts=127.0.0.1",
                "-Dconcordat.propagation.secrets=" + UUID.randomUUID()));
        options.addAll(optionsOf("caller", relay.route(databases.getFirst())));
        options.addAll(optionsOf("callee", relay.route(databases.getLast())));
        String name = hasStarter ? "starter" : "control";
        List<Path> classPath = LauncherJar.split(System.getProperty("java.class.path")).stream()
                .filter(entry -> hasStarter || !entry.toString().matches(STARTER_PATHS))
                .toList();
        Path jar = LauncherJar.write(servers.directory().resolve(name + ".jar"), Services.class.getName(), classPath);
        this.process = servers.start(new JavaProcess.Command(name, List.of(), jar, options, List.of(), url));
    }

    private static void createTable(SingleConnectionDataSource database) {
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute("create table counter (id int primary key, n bigint not null default 0)");
        jdbc.execute("insert into counter (id) values "
                + IntStream.range(0, ROWS).mapToObj(id -> "(" + id + ")").collect(Collectors.joining(",")));
    }

    private static List<String> optionsOf(String service, Database database) {
        String prefix = "-D" + service;
        return List.of(
                prefix + ".url=" + database.url(),
                prefix + ".user=" + database.user(),
                prefix + ".password=" + database.password());
    }

    void awaitReady() {
        process.awaitReady();
        assertThat(get("/actuator/health/readiness", Boolean.class))
                .as("the starter's presence")
                .isEqualTo(hasStarter);
    }

    List<Case> cases() {
        return List.of(get("/cases", Case[].class));
    }

    /** Returns the databases of the caller and the callee. */
    List<Database> databases() {
        return databases;
    }

    ProcessHandle jvm() {
        return ProcessHandle.of(process.pid()).orElseThrow();
    }

    double liveMegabytes() {
        return get("/heap", Long.class) / 1e6;
    }

    /** Checks that the starter has a part in the case. */
    void prove(Case row) {
        long writesBefore = committedWrites();
        client.post().uri("/proofs").body(row).retrieve().toBodilessEntity();
        checkWrites(writesBefore);
    }

    /** Repeats the case's operation at least that often and for that long, and checks that its writes have committed. */
    Cost run(Case row, int size, int operations, Duration time) {
        long writesBefore = committedWrites();
        long roundTripsBefore = roundTrips.get();
        Runs.Usage usage = client.post()
                .uri("/runs")
                .body(new Runs.Order(row, size, operations, time))
                .retrieve()
                .requiredBody(Runs.Usage.class);
        checkWrites(writesBefore + usage.writes());
        double count = usage.operations();
        return new Cost(
                usage.cpuNanos() / 1e3 / count,
                usage.allocatedBytes() / 1e3 / count,
                (roundTrips.get() - roundTripsBefore) / count);
    }

    private void checkWrites(long writes) {
        await().pollInSameThread().pollDelay(Duration.ZERO).untilAsserted(() -> assertThat(committedWrites())
                .as("committed writes")
                .isEqualTo(writes));
    }

    private long committedWrites() {
        return connections.stream()
                .mapToLong(each -> new JdbcTemplate(each).queryForObject("select sum(n) from counter", Long.class))
                .sum();
    }

    private <T> T get(String path, Class<T> type) {
        return client.get().uri(path).retrieve().requiredBody(type);
    }

    @Override
    public void close() {
        process.kill();
        relay.close();
        connections.forEach(SingleConnectionDataSource::destroy);
    }

    /** A round trip begins when the driver sends after a response of the server. */
    private final class RoundTripCounter implements TcpRelay.Hook {
        private final AtomicBoolean responded = new AtomicBoolean(true);

        @Override
        public boolean onRequest(byte[] chunk) {
            if (responded.getAndSet(false)) {
                roundTrips.incrementAndGet();
            }
            return true;
        }

        @Override
        public boolean onResponse(byte[] chunk) {
            responded.set(true);
            return true;
        }
    }
}
