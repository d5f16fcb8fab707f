package dev.concordat.verification.soak;

import dev.concordat.verification.stack.ColdStart;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LauncherJar;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The sample on three coordinators with a history, and two instances of {@link OrderService}, with short retentions. */
final class Deployment implements AutoCloseable {

    private final Settings settings;
    private final Stack stack;
    private final ProcessReaper reaper;
    private final Path launcher;
    private final List<JavaProcess> orderServices = new CopyOnWriteArrayList<>();

    Deployment(Settings settings) throws IOException {
        this.settings = settings;
        StackPorts ports = StackPorts.free(3);
        List<String> node = List.of(
                "--concordat.max-lifetime=" + Settings.RETENTION,
                "--concordat.lra.enabled=true",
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
        this.launcher = LauncherJar.write(directory.resolve("orders.jar"), OrderService.class);
    }

    void start() {
        stack.postgres().createDatabase("history");
        stack.postgres().createDatabase("orders");
        try (SingleConnectionDataSource orders = connect("orders")) {
            new JdbcTemplate(orders).execute(Items.TABLE);
        }
        stack.startCoordinators();
        stack.startServices();
        addOrderService();
        addOrderService();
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
        return List.of(firstNode(), stack.bankA(), stack.transfer(), orderServices.getFirst());
    }

    List<JavaProcess> orderServices() {
        return List.copyOf(orderServices);
    }

    /** Stops routing requests to the newest instance, and returns it. */
    JavaProcess removeOrderService() {
        return orderServices.removeLast();
    }

    /** Starts an instance with a new name and port. */
    void addOrderService() {
        int port = Ports.free();
        String name = "orders-" + port;
        Database database = database("orders");
        List<String> arguments = serviceArguments(
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--spring.application.name=orders",
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + database.user(),
                "--spring.datasource.password=" + database.password(),
                "--management.endpoints.web.exposure.include=health,prometheus",
                "--concordat.one-phase-commit=true",
                "--concordat.coordinator.urls="
                        + stack.coordinators().stream()
                                .map(node -> node.url().toString())
                                .collect(Collectors.joining(",")));
        List<String> options = Stream.concat(UnpackedJar.SMALL_JVM_OPTIONS.stream(), ColdStart.JVM_OPTIONS.stream())
                .toList();
        JavaProcess instance = new JavaProcess(
                new JavaProcess.Command(
                        name, List.of(), launcher, options, arguments, URI.create("http://127.0.0.1:" + port)),
                settings.output().resolve(name + ".log"),
                reaper);
        instance.start();
        instance.awaitReady();
        orderServices.add(instance);
    }

    Database database(String name) {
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
        stack.close();
    }
}
