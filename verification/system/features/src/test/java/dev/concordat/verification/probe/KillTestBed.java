package dev.concordat.verification.probe;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.probe.Findings.Decision;
import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.stack.Cluster;
import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import dev.concordat.verification.tickets.Tenants;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/** The test bed for kills: two instances of each service and three coordinators, all as processes. Thread-safe. */
final class KillTestBed implements TestBed, AutoCloseable {

    private static final int INSTANCES = 2;
    private static final int COORDINATORS = 3;
    private static final Path LOGS = Path.of("target/kills-logs");
    /** How long all coordinators may be unavailable: an election on a busy machine, plus a restart. */
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);
    /** The limit for a run, enough for two nested calls with lost responses and the remaining steps. */
    private static final Duration LONGEST_RUN = Duration.ofMinutes(2);

    private final SharedServers sharedServers = SharedServers.shared();
    private final ProbeDatabases databases =
            new ProbeDatabases(sharedServers, "kills", Service.CALLABLE, PlanOptions.chosen());
    private final ProcessGroup processGroup = new ProcessGroup();
    private final EventServer eventServer = new EventServer(this::kill);
    private final FaultInjectingProxy ways = new FaultInjectingProxy();
    private final AtomicInteger turn = new AtomicInteger();
    private final Http toServices = new Http(LONGEST_RUN);
    private final Http toCoordinators = new Http(Duration.ofSeconds(5));
    private final JsonMapper json = new JsonMapper();
    private final Optional<TicketTables> tickets;
    private final Path data;
    private final ProcessReaper leash;
    private final List<JavaProcess> coordinators;
    private final Cluster cluster;
    private final Map<Service, List<JavaProcess>> services = new EnumMap<>(Service.class);

    KillTestBed(List<Plan> plans) {
        this.tickets = PlanOptions.chosen().isTicketShop()
                ? Optional.of(databases.createTicketTables(plans))
                : Optional.empty();
        try {
            this.data = Files.createTempDirectory("concordat-kills-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.leash = ProcessReaper.start(data);
        Commands commands = new Commands(
                new StackPlan(
                        Path.of(System.getProperty("test.repository", "../../..")),
                        LOGS,
                        StackPorts.free(COORDINATORS),
                        coordinatorArguments()),
                data,
                UnpackedJar::of);
        this.coordinators = IntStream.range(0, COORDINATORS)
                .mapToObj(index -> process(commands.coordinator(index)))
                .toList();
        this.cluster = new Cluster(coordinators);
        Path jar = ServiceJar.of(ProbeService.class, ServiceJar.classPath(), data);
        for (Service service : Service.CALLABLE) {
            services.put(
                    service,
                    IntStream.rangeClosed(1, INSTANCES)
                            .mapToObj(index -> process(service(service, index, jar)))
                            .toList());
        }
        processGroup.start(coordinators);
        prepareStarts(services.getOrDefault(Service.STOCK, List.of()).getFirst());
        services.values().forEach(processGroup::start);
        processGroup.awaitAllReady();
    }

    /** The servers of mixed plans overload a small machine, where the default timeout causes needless elections. */
    private static Map<String, List<String>> coordinatorArguments() {
        List<String> arguments =
                PlanOptions.chosen().isMixed() ? List.of("--concordat.raft.election-timeout=1500ms") : List.of();
        return IntStream.range(0, COORDINATORS)
                .mapToObj(Commands::node)
                .collect(Collectors.toMap(node -> node, node -> arguments));
    }

    /** Creates the class data sharing archive with one graceful shutdown. It halves the startup time of later JVMs. */
    private static void prepareStarts(JavaProcess service) {
        service.start();
        ProcessGroup.awaitReady(service);
        service.terminate();
        await().atMost(ProcessGroup.START).until(() -> !service.isAlive());
    }

    private JavaProcess process(JavaProcess.Command command) {
        return new JavaProcess(command, LOGS.resolve(command.name() + ".log"), leash);
    }

    private JavaProcess.Command service(Service service, int index, Path jar) {
        String place = service.name().toLowerCase(Locale.ROOT) + "-" + index;
        int port = Ports.free();
        List<String> arguments = new ArrayList<>(List.of(
                "--server.port=" + port,
                "--spring.main.banner-mode=off",
                "--concordat.participant.instance=" + place,
                "--concordat.timeout=10s",
                // A commit does not wait long for a service or database that a test has stopped.
                "--concordat.await-completion=1s",
                "--concordat.coordinator.urls="
                        + String.join(
                                ",",
                                coordinators.stream()
                                        .map(node -> node.url().toString())
                                        .toList())));
        PlanOptions.chosenSettings().forEach((name, value) -> arguments.add("--" + name + "=" + value));
        databases.settings(service).forEach((name, value) -> arguments.add("--" + name + "=" + value));
        List<String> options = new ArrayList<>(List.of(
                "-Xlog:disable",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-XX:+AutoCreateSharedArchive",
                "-XX:SharedArchiveFile=" + data.resolve("service.jsa")));
        options.addAll(UnpackedJar.SMALL_JVM_OPTIONS);
        options.addAll(ProbeService.options(eventServer, place));
        return new JavaProcess.Command(
                place, List.of(), jar, options, arguments, URI.create("http://127.0.0.1:" + port));
    }

    /** Waits until every killed process and database server is running again. */
    void awaitAllReady() {
        processGroup.awaitAllReady();
        awaitDatabases();
    }

    EventServer eventServer() {
        return eventServer;
    }

    /** Returns the killed processes whose messages have all been read. */
    Set<String> deadProcesses() {
        return processGroup.dead().stream()
                .filter(eventServer::hasReceivedAllFrom)
                .collect(Collectors.toSet());
    }

    /** Returns the URL of a ready instance of the service, round-robin. */
    URI url(Service service) {
        return ready(service).url();
    }

    /** Returns a ready instance that can begin plans, round-robin. */
    JavaProcess initiator() {
        return ready(Service.SHOP);
    }

    private JavaProcess ready(Service service) {
        List<JavaProcess> all = services.getOrDefault(service, List.of());
        int first = turn.getAndIncrement();
        return await().atMost(ProcessGroup.START)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> IntStream.range(first, first + all.size())
                                .mapToObj(index -> all.get(Math.floorMod(index, all.size())))
                                .filter(processGroup::isReady)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Runs the plan with the given seed at the initiator. Returns when the plan ends or the initiator is killed. */
    void run(Journal journal, long seed, JavaProcess initiator) {
        String name = ProcessGroup.name(initiator);
        URI address = initiator.url().resolve("/begin/" + journal.run() + "/" + seed);
        try {
            int status = toServices
                    .withHeaders(Map.of(Tenants.HEADER, TicketTables.tenant(journal.run())))
                    .send("POST", address)
                    .statusCode();
            if (status != 200) {
                throw new IllegalStateException("answered " + status + ": " + address);
            }
        } catch (IOException e) {
            if (processGroup.isReady(initiator) && !processGroup.dead().contains(name)) {
                throw new UncheckedIOException("the probe itself failed", e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Waits until a killed database server is running again. */
    void awaitDatabases() {
        databases.mixed().ifPresent(MixedServers::awaitRunning);
    }

    private boolean kill(String victim) {
        if (victim.equals(KillTrigger.DATABASE)) {
            return databases.mixed().orElseThrow().kill();
        }
        if (victim.equals(KillTrigger.LEADER)) {
            return cluster.leader().map(processGroup::kill).orElse(false);
        }
        return services.values().stream()
                .flatMap(List::stream)
                .filter(process -> ProcessGroup.name(process).equals(victim))
                .anyMatch(processGroup::kill);
    }

    @Override
    public List<String> open(Collection<String> transactions) {
        List<String> open = open();
        open.removeIf(name -> transactions.stream().noneMatch(name::contains));
        if (open.isEmpty()) {
            for (String transaction : transactions) {
                String status = status(transaction);
                if (!status.isEmpty() && !status.equals("committed") && !status.equals("aborted")) {
                    open.add(transaction + " is " + status);
                }
            }
        }
        return open;
    }

    /** Returns the prepared and held transactions of all runs. */
    List<String> open() {
        List<String> open = new ArrayList<>(sharedServers.prepared());
        open.addAll(sharedServers.held());
        open.addAll(databases.open());
        return open;
    }

    @Override
    public Map<String, Map<String, List<Place>>> rows(Collection<String> runs) {
        if (tickets.isEmpty()) {
            return databases.rows(runs);
        }
        MixedServers servers = databases.mixed().orElseThrow();
        Map<String, Map<String, List<Place>>> rows = servers.read(tickets.get()::rows);
        servers.addMessages(rows);
        return rows;
    }

    /** Returns the ticket shop's accounts that have lost an update. */
    List<String> wrongBalances() {
        awaitDatabases();
        return tickets.map(TicketTables::wrongBalances).orElse(List.of());
    }

    @Override
    public Optional<Decision> decision(String transaction) {
        return switch (status(transaction)) {
            case "committed", "committing" -> Optional.of(Decision.COMMITTED);
            case "aborted", "aborting" -> Optional.of(Decision.ABORTED);
            default -> Optional.empty();
        };
    }

    /**
     * Returns the status from any coordinator, or an empty string for an unknown transaction. Waits while there is no
     * leader.
     */
    private String status(String transaction) {
        return await().atMost(LONGEST_SILENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(200))
                .pollDelay(Duration.ZERO)
                .until(
                        () -> coordinators.stream()
                                .flatMap(node -> status(transaction, node).stream())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private Optional<String> status(String transaction, JavaProcess node) {
        try {
            HttpResponse<String> response = toCoordinators.get(node.url().resolve("/v1/transactions/" + transaction));
            return switch (response.statusCode()) {
                case 200 ->
                    Optional.of(json.readTree(response.body()).path("status").asString());
                case 404 -> Optional.of("");
                default -> Optional.empty();
            };
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        processGroup.close();
        databases.close();
        eventServer.close();
        ways.close();
        leash.close();
    }
}
