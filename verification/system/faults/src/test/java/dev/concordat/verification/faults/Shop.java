package dev.concordat.verification.faults;

import static dev.concordat.verification.site.SharedServers.execute;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.Nginx;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The deployment: three coordinators, a service for each {@link Role}, their database servers and nginx. */
final class Shop implements AutoCloseable {

    /** The limit of every wait: several times the timeout of a transaction. */
    static final Duration LIMIT = Duration.ofMinutes(2);

    /** Libraries of the bookshop that would only slow the start down. */
    static final String UNUSED =
            "-data-|spring-cloud|feign|netty|reactor|webflux|webclient|codec|aspect|security|artemis|grpc|eclipse"
                    + "|httpclient5|httpcore5|jetty|okhttp|flyway";

    static final String JPA = "|hibernate|jpa|jakarta.persistence|-orm";
    private static final Path NGINX_LOG = Path.of("target/site-logs/faults-nginx.log");

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<Role, ShopService> services = new EnumMap<>(Role.class);
    private final Path directory = Files.createTempDirectory("concordat-faults-");
    private final ProcessReaper reaper = ProcessReaper.start(directory);
    private final List<JavaProcess> coordinators;
    private final Nginx balancer;
    private final Nginx repeater;

    Shop() throws IOException {
        try {
            coordinators = startCoordinators();
            startServices();
            List<URI> stock = service(Role.STOCK).instances().stream()
                    .map(JavaProcess::url)
                    .toList();
            balancer = own(Nginx.start("127.0.0.1", stock, NGINX_LOG));
            repeater = own(Nginx.repeating(stock.getFirst(), stock.getLast(), false, NGINX_LOG));
            coordinators.forEach(JavaProcess::awaitReady);
            services().forEach(service -> service.instances().forEach(JavaProcess::awaitReady));
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    List<JavaProcess> coordinators() {
        return coordinators;
    }

    List<ShopService> services() {
        return List.copyOf(services.values());
    }

    /** Returns the service, or skips the test if it needs MySQL and there is none. */
    ShopService service(Role role) {
        assumeTrue(services.containsKey(role), "Set MYSQL_SERVER_HOME to the directory that contains bin/mysqld");
        return Objects.requireNonNull(services.get(role));
    }

    /** Returns the URLs of the called services, with nginx for the one that has two instances. */
    List<String> calleeUrls() {
        return urls(service ->
                service.role() == Role.STOCK ? balancer.url() : service.holder().url());
    }

    /** Returns the URL of each called service's {@link ShopService#holder}. */
    List<String> holderUrls() {
        return urls(service -> service.holder().url());
    }

    /** Returns a URL whose calls nginx sends twice. The attempt that it discards writes in the payment service. */
    String duplicatingUrl() {
        return repeater.url() + "/relay";
    }

    /** Resumes every paused connection. */
    void resume() {
        services().forEach(service -> service.proxy().resume());
    }

    @Override
    public void close() {
        reaper.close();
        assertAll(resources.stream().map(resource -> resource::close));
    }

    private List<String> urls(Function<ShopService, URI> url) {
        return services().stream()
                .filter(service -> service.role() != Role.ORDER)
                .map(url)
                .map(URI::toString)
                .toList();
    }

    private <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    private List<JavaProcess> startCoordinators() {
        return CoordinatorNode.cluster(List.of("n1", "n2", "n3"), directory).stream()
                .map(this::startCoordinator)
                .toList();
    }

    private JavaProcess startCoordinator(CoordinatorNode node) {
        Path log = Path.of("target/site-logs/faults-" + node.name() + ".log");
        // Eight JVMs on two cores pause for longer than the default.
        return SharedServers.launcher().start(node.with("--concordat.raft.election-timeout=1s"), log, reaper);
    }

    private void startServices() throws IOException {
        String[] durable = {
            "--log-bin=binlog", "--binlog-format=row", "--sync-binlog=1", "--innodb-flush-log-at-trx-commit=1"
        };
        Path jdbc = jar("jdbc", UNUSED + JPA);
        start(Role.ORDER, jdbc, new DatabaseServer.Postgres(own(LocalPostgres.start())));
        start(Role.PAYMENT, jdbc, new DatabaseServer.MySql(own(LocalMySql.start(durable))));
        start(Role.STOCK, jar("jpa", UNUSED), new DatabaseServer.Postgres(own(LocalPostgres.start())));
        String mySql = System.getenv().getOrDefault("MYSQL_SERVER_HOME", "");
        if (!mySql.isBlank()) {
            LocalMySql server = own(LocalMySql.start(Path.of(mySql), Ports.free(), durable));
            start(Role.SHIPPING, jdbc, new DatabaseServer.MySql(server));
        }
    }

    private Path jar(String name, String excluded) throws IOException {
        Pattern unused = Pattern.compile(excluded);
        List<Path> classPath = ServiceJar.classPath().stream()
                .filter(entry ->
                        !unused.matcher(String.valueOf(entry.getFileName())).find())
                .toList();
        return ServiceJar.of(FaultApplication.class, classPath, Files.createDirectory(directory.resolve(name)));
    }

    private void start(Role role, Path jar, DatabaseServer server) throws IOException {
        execute(server.database(), Entries.SCHEMA);
        PausingProxy proxy = own(new PausingProxy(server.port()));
        String name = role.name().toLowerCase(Locale.ROOT);
        Map<String, String> settings = settings(name, server, proxy);
        settings.put("spring.main.sources", (role == Role.STOCK ? JpaEntries.class : JdbcEntries.class).getName());
        List<JavaProcess> instances = new ArrayList<>();
        if (role == Role.STOCK) {
            instances.add(startInstance(name + "-2", jar, settings));
            settings.put(
                    "shop.relay-target", service(Role.PAYMENT).holder().url().toString());
        }
        instances.addFirst(startInstance(name, jar, settings));
        services.put(role, new ShopService(role, instances, proxy, server));
    }

    private Map<String, String> settings(String name, DatabaseServer server, PausingProxy proxy) {
        Database database = server.database();
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("server.address", "127.0.0.1");
        settings.put("spring.application.name", name);
        settings.put("spring.autoconfigure.exclude", "");
        settings.put("spring.datasource.url", database.url().replace(":" + server.port(), ":" + proxy.port()));
        settings.put("spring.datasource.username", database.user());
        settings.put("spring.datasource.password", database.password());
        settings.put("spring.http.clients.read-timeout", "10s");
        // A commit does not wait long for a service or database that a test has stopped.
        settings.put("concordat.await-completion", "1s");
        settings.put(
                "concordat.coordinator.urls",
                coordinators.stream().map(node -> node.url().toString()).collect(Collectors.joining(",")));
        settings.put("concordat.propagation.hosts", "127.0.0.1");
        // The service with JPA also has the initiator's bean, which deliberately lacks @Transactional.
        settings.put("concordat.participant.missing-transactional", "allow");
        settings.put("concordat.propagation.secrets", "a-secret-that-only-this-test-uses");
        settings.put("concordat.propagation.accept-unsigned", "false");
        return settings;
    }

    private JavaProcess startInstance(String name, Path jar, Map<String, String> settings) {
        URI url = URI.create("http://127.0.0.1:" + Ports.free());
        return ServiceProcess.start(
                "faults-" + name, jar, List.of("-Dserver.port=" + url.getPort()), settings, url, reaper);
    }
}
