package dev.concordat.verification.benchmark.comparison;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.benchmark.Coordinators;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.benchmark.app.Result;
import dev.concordat.verification.benchmark.app.Service;
import dev.concordat.verification.benchmark.comparison.Case.Environment;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LauncherJar;
import dev.concordat.verification.support.Nginx;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** The three services, the servers and the databases of one variant, each in its own process. */
final class Deployment implements AutoCloseable {

    /** Further properties of Concordat's applications, such as {@code concordat.participant.max-held=36}. */
    private static final List<String> EXTRA_PROPERTIES = Stream.of(
                    System.getProperty("benchmark.properties", "").split(" "))
            .filter(property -> !property.isEmpty())
            .toList();

    private final Variant variant;
    private final Environment environment;
    private final Databases databases;
    private final Path directory = Files.createTempDirectory("concordat-services-");
    private final ProcessReaper reaper = ProcessReaper.start(directory);
    private final RestClient client = RestClient.builder()
            .requestFactory(new SimpleClientHttpRequestFactory())
            .build();
    private final List<String> options = new ArrayList<>();
    private final Servers servers;
    private final List<JavaProcess> services = new ArrayList<>();
    private final List<Nginx> proxies = new ArrayList<>();
    private final JavaProcess caller;
    private Ledger ledger = Ledger.EMPTY;
    private int failed;

    /** The result of a load, with the CPU time per commit in milliseconds, by kind of process. */
    record Slice(Result result, Map<String, Double> cpu) {}

    /** The coordinators or Seata servers, with the JVM options of their clients. */
    private record Servers(List<ProcessHandle> processes, List<String> clientOptions, Runnable stop) {}

    /** Starts what the cases need, which must have the same environment. */
    Deployment(Variant variant, List<Case> cases, Namespace network) throws IOException {
        this.variant = variant;
        this.environment = cases.getFirst().environment();
        int maxSessions = cases.stream().anyMatch(each -> each.kind() == Case.Kind.MORE_SESSIONS) ? 800 : 250;
        int warehouses = cases.stream().anyMatch(each -> each.load() instanceof Load.Orders) ? Load.MAX_CALLERS : 0;
        this.databases = new Databases(
                DatabaseServer.start(environment.engine(), maxSessions), warehouses, variant == Variant.AT);
        this.servers = startServers(variant, environment, network);
        options.addAll(environment.compilers().jvmOptions());
        options.addAll(servers.clientOptions());
        Path jar = LauncherJar.write(
                directory.resolve("service.jar"),
                Service.class.getName(),
                variant.build().classPath());
        if (environment.topology() == Case.Topology.ONE_PROCESS) {
            this.caller = start(jar, "customers", 1, List.of("customers", "stock"));
        } else {
            options.addAll(List.of(
                    "-Dservice.customers=" + startService(jar, "customers"),
                    "-Dservice.stock=" + startService(jar, "stock")));
            this.caller = start(jar, "orders", 1, List.of("orders"));
        }
        services.forEach(JavaProcess::awaitReady);
        jvms().forEach(Compilers::prioritize);
    }

    private static Servers startServers(Variant variant, Environment environment, Namespace network)
            throws IOException {
        int count = environment.topology() == Case.Topology.THREE_NODES ? 3 : 1;
        List<String> jvmOptions = environment.compilers().jvmOptions();
        return switch (variant.mode) {
            case PLAIN, NARAYANA -> new Servers(List.of(), List.of(), () -> {});
            case SEATA_AT, SEATA_XA -> {
                SeataServers seata = new SeataServers(count, jvmOptions, network);
                yield new Servers(seata.processes(), seata.clientOptions(), seata::close);
            }
            case CONCORDAT -> {
                Coordinators nodes = new Coordinators(count, variant.build(), jvmOptions);
                List<String> clientOptions = Stream.of(
                                List.of(
                                        "concordat.coordinator.urls=" + nodes.urls(),
                                        "concordat.propagation.hosts=127.0.0.1",
                                        "concordat.propagation.secrets=" + UUID.randomUUID()),
                                EXTRA_PROPERTIES)
                        .flatMap(List::stream)
                        .map(property -> "-D" + property)
                        .toList();
                yield new Servers(nodes.processes(), clientOptions, nodes::close);
            }
        };
    }

    /** Starts the instances of a service, and returns the URL that the caller uses. */
    private URI startService(Path jar, String service) {
        URI first = start(jar, service, 1, List.of(service)).url();
        if (environment.topology() != Case.Topology.TWO_INSTANCES) {
            return first;
        }
        URI second = start(jar, service, 2, List.of(service)).url();
        proxies.add(
                Nginx.start("127.0.0.1", List.of(first, second), Settings.TARGET.resolve(variant.id() + "-nginx.log")));
        return proxies.getLast().url();
    }

    private JavaProcess start(Path jar, String service, int instance, List<String> usedDatabases) {
        int port = Ports.free();
        List<String> arguments = new ArrayList<>(List.of(
                "--server.port=" + port,
                "--logging.level.root=warn",
                "--spring.application.name=" + service,
                "--spring.profiles.active=" + service,
                "--spring.jpa.open-in-view=false",
                "--concordat.enabled=" + (variant.mode == Service.Mode.CONCORDAT),
                "--service.mode=" + variant.mode,
                "--service.name=" + service,
                "--service.directory=" + directory,
                "--service.pool-size=" + environment.poolSize()));
        for (int i = 0; i < usedDatabases.size(); i++) {
            Database database = databases.of(usedDatabases.get(i));
            String prefix = "--service.databases[" + i + "].";
            arguments.addAll(List.of(
                    prefix + "name=" + database.name(),
                    prefix + "url=" + database.url(),
                    prefix + "user=" + database.user(),
                    prefix + "password=" + database.password()));
        }
        JavaProcess process = new JavaProcess(
                new JavaProcess.Command(
                        service, List.of(), jar, options, arguments, URI.create("http://127.0.0.1:" + port)),
                Settings.TARGET.resolve(variant.id() + "-" + service + "-" + instance + ".log"),
                reaper);
        process.start();
        services.add(process);
        return process;
    }

    Variant variant() {
        return variant;
    }

    Databases databases() {
        return databases;
    }

    List<ProcessHandle> jvms() {
        return Stream.concat(handles(services).stream(), servers.processes().stream())
                .toList();
    }

    /** Returns the number of transactions that have failed since the start. */
    int failed() {
        return failed;
    }

    /** Runs the load with the input that the seed selects. Cleanup counts toward the CPU time, but not toward the rate. */
    Slice run(Load load, Duration length, long seed) {
        Map<String, Duration> before = cpu();
        Result result = client.post()
                .uri(caller.url() + "/load/" + length + "/" + seed)
                .body(load)
                .retrieve()
                .requiredBody(Result.class);
        int committed = result.measured().committed();
        databases.awaitCleanup();
        Map<String, Double> spent = new TreeMap<>();
        cpu().forEach((kind, time) -> spent.put(
                kind, time.minus(before.getOrDefault(kind, Duration.ZERO)).toNanos() / 1e6 / committed));
        ledger = ledger.plus(load, result);
        failed += result.failed();
        return new Slice(result, spent);
    }

    /** Audits all work since the start. Throws an exception if Concordat has left any of it inconsistent. */
    Audit.Findings audit() {
        if (variant.mode != Service.Mode.CONCORDAT) {
            return databases.audit(ledger);
        }
        // The phase two of a transaction that failed may still be running.
        return await("consistent data")
                .atMost(Duration.ofMinutes(1))
                .until(() -> databases.audit(ledger), Audit.Findings.NONE::equals);
    }

    private Map<String, Duration> cpu() {
        Map<String, Duration> cpu =
                new HashMap<>(Map.of("servers", cpuOf(servers.processes()), "database", databases.cpu()));
        services.forEach(service -> cpu.merge(service.name(), cpuOf(handles(List.of(service))), Duration::plus));
        return cpu;
    }

    static List<ProcessHandle> handles(List<JavaProcess> processes) {
        return processes.stream()
                .map(process -> ProcessHandle.of(process.pid()).orElseThrow())
                .toList();
    }

    static Duration cpuOf(List<ProcessHandle> processes) {
        return processes.stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    @Override
    public void close() {
        proxies.forEach(Nginx::close);
        reaper.close();
        servers.stop().run();
        databases.close();
    }
}
