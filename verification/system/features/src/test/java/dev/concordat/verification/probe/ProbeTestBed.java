package dev.concordat.verification.probe;

import dev.concordat.verification.counter.Increments;
import dev.concordat.verification.probe.Findings.Decision;
import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.site.ClientConfiguration;
import dev.concordat.verification.site.Deployment;
import dev.concordat.verification.site.Gateway;
import dev.concordat.verification.site.Host;
import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/**
 * The test bed with the probe's {@linkplain Deployment deployed} services and their databases. The shop and a worker
 * without a web server run in this JVM and begin the plans. The stock service is a process behind nginx. The worker's
 * transactions prepare early, unless a plan selects a conversation. Thread-safe.
 */
final class ProbeTestBed implements TestBed, AutoCloseable {

    private static final String STOCK = "probe-stock";

    private final SharedServers sharedServers = SharedServers.shared();
    private final ProbeDatabases databases;
    private final Function<Service, Map<String, String>> extra;
    private final Function<String, Optional<String>> statuses;
    private final FaultInjectingProxy ways = new FaultInjectingProxy();
    private final EventServer eventServer = new EventServer(victim -> false);
    private final Deployment shopDeployment = new Deployment(Host.SHOP, "/shop/");
    private final Deployment stockDeployment = new Deployment(Host.STOCK, "/stock");
    private final Gateway gateway = new Gateway(List.of(stockDeployment.url()));
    private final Set<String> exited = ConcurrentHashMap.newKeySet();
    private final ProcessReaper leash;
    private final JavaProcess stock;
    private final ConfigurableApplicationContext shop;
    private final ConfigurableApplicationContext worker;

    ProbeTestBed(String prefix, PlanOptions planOptions) throws IOException {
        this(prefix, planOptions, service -> Map.of(), SharedServers.shared()::status);
    }

    /**
     * Creates a bed with other coordinators.
     *
     * @param prefix the prefix of the databases' names
     * @param extra each service's properties that override the usual ones
     * @param statuses returns the status of a transaction by its id
     */
    ProbeTestBed(
            String prefix,
            PlanOptions planOptions,
            Function<Service, Map<String, String>> extra,
            Function<String, Optional<String>> statuses)
            throws IOException {
        this.databases = new ProbeDatabases(sharedServers, prefix, List.of(Service.values()), planOptions);
        this.extra = extra;
        this.statuses = statuses;
        Path directory = Files.createTempDirectory("concordat-probe-");
        leash = ProcessReaper.start(directory);
        stock = ServiceProcess.start(
                STOCK,
                ServiceJar.of(ProbeService.class, ServiceJar.classPath(), directory),
                ProbeService.options(eventServer, STOCK),
                settings(Service.STOCK, stockDeployment.settings(ClientConfiguration.class)),
                stockDeployment.url(),
                leash);
        shop = start(settings(Service.SHOP, shopDeployment.settings(ClientConfiguration.class)));
        worker = start(settings(Service.WORKER, Deployment.worker(ClientConfiguration.class)));
        ServiceProcess.awaitReady(stock);
    }

    private Map<String, String> settings(Service service, Map<String, String> deployment) {
        Map<String, String> settings = new LinkedHashMap<>(deployment);
        settings.put("spring.main.banner-mode", "off");
        settings.putAll(databases.settings(service));
        settings.put("concordat.coordinator.urls", sharedServers.coordinator().toString());
        settings.putAll(PlanOptions.settings(service == Service.WORKER));
        settings.put("concordat.timeout", "15s");
        // A method that returns before phase two may lose an update, and 1 s is too short for a busy machine.
        settings.put("concordat.await-completion", "10s");
        settings.putAll(extra.apply(service));
        return settings;
    }

    private static ConfigurableApplicationContext start(Map<String, String> settings) {
        return new SpringApplicationBuilder(ProbeApplication.class)
                .run(Deployment.arguments(settings).toArray(String[]::new));
    }

    /** Changes properties of the shop and then of the worker, which calls it, as a Spring Cloud refresh does. */
    void reconfigure(Map<String, Object> properties) {
        for (ConfigurableApplicationContext service : List.of(shop, worker)) {
            service.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(properties.toString(), properties));
            service.publishEvent(new EnvironmentChangeEvent(service, properties.keySet()));
        }
    }

    Collection<Database> databases() {
        return databases.all();
    }

    /** Starts recording a run in all services. */
    Journal begin(String run) {
        Journal journal = new Journal(run, this::url);
        Runs.begin(journal);
        eventServer.begin(journal, null);
        return journal;
    }

    void end(Journal journal) {
        Runs.end(journal);
        eventServer.end(journal);
    }

    /** Every fourth plan begins at the worker, and the others at the shop. */
    void run(Plan plan, Journal journal) {
        (plan.seed() % 4 == 3 ? worker : shop).getBean(Interpreter.class).run(plan, journal);
    }

    /** Increments the counter of every service in one transaction, which the worker begins. */
    void increment() {
        worker.getBean(Increments.class)
                .commit(Service.CALLABLE.stream().map(this::url).toList());
    }

    Map<Service, Integer> counters() {
        return databases.counters();
    }

    /** Sends SIGTERM to the stock, starts it again when it has exited, and waits until it is ready. */
    synchronized void restartStock() {
        stock.terminate();
        stock.awaitExit(ServiceProcess.LIMIT);
        exited.add(ProcessGroup.name(stock));
        stock.start();
        ServiceProcess.awaitReady(stock);
    }

    /** The processes that have exited, and whose notes were all received. */
    Set<String> deadProcesses() {
        return exited.stream().filter(eventServer::hasReceivedAllFrom).collect(Collectors.toSet());
    }

    private URI url(Service service) {
        return switch (service) {
            case SHOP -> shopDeployment.url();
            case STOCK -> gateway.urls().getFirst();
            case WORKER -> throw new IllegalArgumentException("the worker has no web server");
        };
    }

    @Override
    public List<String> open(Collection<String> transactions) {
        List<String> open = new ArrayList<>(sharedServers.prepared());
        open.addAll(sharedServers.held());
        open.addAll(databases.open());
        return open;
    }

    @Override
    public Map<String, Map<String, List<Place>>> rows(Collection<String> runs) {
        return databases.rows(runs);
    }

    @Override
    public Optional<Decision> decision(String transaction) {
        return statuses.apply(transaction).map(status -> switch (status) {
            case "committed", "committing" -> Decision.COMMITTED;
            case "aborted", "aborting" -> Decision.ABORTED;
            default -> throw new IllegalStateException("undecided: " + status);
        });
    }

    @Override
    public void close() {
        worker.close();
        shop.close();
        stock.stop();
        databases.close();
        gateway.close();
        eventServer.close();
        ways.close();
        leash.close();
    }
}
