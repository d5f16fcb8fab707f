package dev.concordat.verification.soak;

import dev.concordat.verification.stack.Leftovers;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.ColdStart;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LauncherJar;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.Nginx;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * The sample on three coordinators with a history, two instances of {@link OrderService}, and two of {@link StockService}
 * behind nginx, all with the README's settings and short retentions. The stock is in MariaDB, and the rest in PostgreSQL.
 */
final class Deployment implements AutoCloseable {

    static final String STOCK = "stock";

    /** Tomcat keeps 100 KB for each request of its busiest moment, so a late peak would look like a leak. */
    private static final String SMALL_PROCESSOR_CACHE = "--server.tomcat.processor-cache=5";

    private final Settings settings;
    private final Stack stack;
    private final ProcessReaper reaper;
    private final Path orderLauncher;
    private final LocalMySql mariaDb;
    private final Database stockDatabase;
    private final List<JavaProcess> stockServices;
    private final Nginx stockProxy;
    private final List<JavaProcess> publishers = new CopyOnWriteArrayList<>();
    private final List<JavaProcess> orderServices = new CopyOnWriteArrayList<>();

    Deployment(Settings settings) throws IOException {
        this.settings = settings;
        StackPorts ports = StackPorts.free(3);
        List<String> node = List.of(
                "--concordat.max-lifetime=" + Settings.RETENTION,
                "--concordat.lra.enabled=true",
                SMALL_PROCESSOR_CACHE,
                // Measuring the live heap pauses a node.
                "--concordat.raft.election-timeout=1500ms",
                "--concordat.history.url=jdbc:postgresql://127.0.0.1:" + ports.postgres() + "/history",
                "--concordat.history.username=concordat",
                "--concordat.history.password=concordat",
                // Outlasts the pause between two bursts.
                "--concordat.history.keep=30s");
        List<String> bank = serviceArguments();
        List<String> transfer =
                serviceArguments("--spring.profiles.active=fees,events", "--transfer.daily-limit=100000000.00");
        this.stack = Stack.prepare(new StackPlan(
                settings.repository(),
                settings.output(),
                ports,
                Map.of("n1", node, "n2", node, "n3", node, "bank-a", bank, "bank-b", bank, "transfer", transfer)));
        Path directory = Files.createTempDirectory("concordat-soak-");
        this.reaper = ProcessReaper.start(directory);
        this.orderLauncher = LauncherJar.write(directory.resolve("orders.jar"), OrderService.class);
        this.mariaDb = LocalMySql.start();
        this.stockDatabase = mariaDb.createDatabase(STOCK);
        Path stockLauncher = LauncherJar.write(directory.resolve("stock.jar"), StockService.class);
        this.stockServices = List.of(newInstance(STOCK, stockLauncher), newInstance(STOCK, stockLauncher));
        this.stockProxy = Nginx.start(
                "127.0.0.1",
                stockServices.stream().map(JavaProcess::url).toList(),
                settings.output().resolve("nginx.log"));
    }

    void start() throws IOException {
        stack.postgres().createDatabase("history");
        stack.postgres().createDatabase("orders");
        try (SingleConnectionDataSource orders = connect("orders");
                SingleConnectionDataSource stock = connect(STOCK)) {
            new JdbcTemplate(orders).execute(Items.TABLE);
            new JdbcTemplate(orders).execute(PurchaseLines.TABLE);
            new JdbcTemplate(stock).execute(Reservation.TABLE);
        }
        stack.startCoordinators();
        stack.startServices();
        stockServices.forEach(JavaProcess::start);
        addOrderService();
        addOrderService();
        stockServices.forEach(JavaProcess::awaitReady);
    }

    Stack stack() {
        return stack;
    }

    /** Returns the coordinator that is restarted only at the beginning, and usually leads. */
    JavaProcess firstNode() {
        return stack.coordinators().getFirst();
    }

    /** Returns one process of each kind that lives through the second half. A restart would hide a leak. */
    List<JavaProcess> survivors() {
        return List.of(
                firstNode(), stack.bankA(), stack.transfer(), orderServices.getFirst(), stockServices.getFirst());
    }

    List<JavaProcess> orderServices() {
        return List.copyOf(orderServices);
    }

    URI anyOrderService() {
        List<JavaProcess> instances = orderServices();
        return instances
                .get(ThreadLocalRandom.current().nextInt(instances.size()))
                .url();
    }

    List<JavaProcess> stockServices() {
        return stockServices;
    }

    /** Returns the current instances of all services. */
    List<JavaProcess> services() {
        return Stream.of(List.of(stack.bankA(), stack.bankB(), stack.transfer()), orderServices, stockServices)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the instances with {@link OrderEvents}, including those that were replaced. */
    List<JavaProcess> publishers() {
        return List.copyOf(publishers);
    }

    Path eventFile(String instance) {
        return settings.output().resolve(instance + ".events");
    }

    LocalMySql mariaDb() {
        return mariaDb;
    }

    Leftovers leftovers() {
        return new Leftovers(
                List.of(stack.postgres().admin(), mariaDb.admin()),
                services().stream().map(JavaProcess::url).toList());
    }

    /** Stops routing requests to the newest instance, and returns it. */
    JavaProcess removeOrderService() {
        return orderServices.removeLast();
    }

    /** Starts an instance with a new name and port. */
    void addOrderService() throws IOException {
        JavaProcess instance = newInstance(
                "orders",
                orderLauncher,
                "--concordat.one-phase-commit=true",
                "--soak.stock=" + stockProxy.url(),
                "--spring.cache.caffeine.spec=maximumSize=2000",
                "--spring.autoconfigure.exclude=" + HibernateJpaAutoConfiguration.class.getName());
        instance.start();
        instance.awaitReady();
        orderServices.add(instance);
    }

    private JavaProcess newInstance(String service, Path launcher, String... more) throws IOException {
        int port = Ports.free();
        String name = service + "-" + publishers.size();
        Database database = database(service);
        List<String> common = serviceArguments(
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--spring.application.name=" + service,
                "--spring.data.jpa.repositories.enabled=false",
                "--spring.http.clients.read-timeout=20s",
                "--concordat.callbacks.kept=1m",
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + database.user(),
                "--spring.datasource.password=" + database.password(),
                "--management.endpoints.web.exposure.include=health,prometheus",
                "--soak.events=" + Files.createFile(eventFile(name)),
                "--concordat.propagation.secrets=a-secret-that-only-these-tests-use",
                // A commit does not wait long for a service or database that a test has stopped.
                "--concordat.await-completion=1s",
                "--concordat.coordinator.urls="
                        + stack.coordinators().stream()
                                .map(node -> node.url().toString())
                                .collect(Collectors.joining(",")));
        List<String> arguments = Stream.concat(common.stream(), Stream.of(more)).toList();
        List<String> options = Stream.concat(UnpackedJar.SMALL_JVM_OPTIONS.stream(), ColdStart.JVM_OPTIONS.stream())
                .toList();
        JavaProcess instance = new JavaProcess(
                new JavaProcess.Command(
                        name, List.of(), launcher, options, arguments, URI.create("http://127.0.0.1:" + port)),
                settings.output().resolve(name + ".log"),
                reaper);
        publishers.add(instance);
        return instance;
    }

    Database database(String name) {
        if (name.equals(STOCK)) {
            return stockDatabase;
        }
        Database bank = stack.bankDatabase(0);
        return new Database(name, bank.url().replace(bank.name(), name), bank.user(), bank.password());
    }

    SingleConnectionDataSource connect(String name) {
        Database database = database(name);
        return new SingleConnectionDataSource(database.url(), database.user(), database.password(), true);
    }

    private List<String> serviceArguments(String... more) {
        return Stream.concat(
                        Stream.of(
                                SMALL_PROCESSOR_CACHE,
                                "--concordat.timeout=" + Settings.RETENTION,
                                "--spring.datasource.hikari.maximum-pool-size=8",
                                "--concordat.participant.fence-retention=" + Settings.RETENTION,
                                "--concordat.idempotency.retention=" + settings.keyRetention()),
                        Stream.of(more))
                .toList();
    }

    @Override
    public void close() {
        reaper.close();
        stockProxy.close();
        mariaDb.close();
        stack.close();
    }
}
