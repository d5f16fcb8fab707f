package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.Build;
import dev.concordat.verification.benchmark.Coordinators;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.app.Bank;
import dev.concordat.verification.benchmark.app.Load;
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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** The caller, the two services, the servers and the databases of one variant, each in its own process. */
final class Deployment implements AutoCloseable {

    /** Further properties of Concordat's applications, such as {@code concordat.participant.max-held=36}. */
    private static final List<String> EXTRA_PROPERTIES = Stream.of(
                    System.getProperty("benchmark.properties", "").split(" "))
            .filter(property -> !property.isEmpty())
            .toList();

    private final Variant variant;
    private final Build build;
    private final String name;
    private final Databases databases;
    private final Path directory = Files.createTempDirectory("concordat-banks-");
    private final ProcessReaper reaper = ProcessReaper.start(directory);
    private final RestClient client = RestClient.builder()
            .requestFactory(new SimpleClientHttpRequestFactory())
            .build();
    private final List<String> options = new ArrayList<>(Settings.JVM);
    private final Servers servers;
    private final List<JavaProcess> services = new ArrayList<>();
    private final List<Nginx> proxies = new ArrayList<>();
    private final JavaProcess caller;
    private Ledger ledger = Ledger.EMPTY;

    /** The result of a load, with the CPU time per commit in milliseconds, by kind of process. */
    record Slice(Load.Result result, Map<String, Double> cpu) {}

    /** The coordinators or Seata servers, with the JVM options of their clients. */
    private record Servers(List<ProcessHandle> processes, List<String> clientOptions, Runnable stop) {}

    Deployment(Variant variant, Build build, Environment environment, Namespace network) throws IOException {
        Bank.Mode mode = variant.mode();
        this.variant = variant;
        this.build = build;
        this.name = variant.id() + (build.equals(Build.CURRENT) ? "" : Table.BASELINE);
        this.databases = new Databases(environment, mode == Bank.Mode.SEATA_AT);
        this.servers = startServers(variant, build, environment.nodes(), network);
        options.addAll(servers.clientOptions());
        options.addAll(List.of(
                "-Dbank.mode=" + mode,
                "-Dbank.default-pools=" + environment.defaultPools(),
                "-Dconcordat.enabled=" + (mode == Bank.Mode.CONCORDAT)));
        Path jar = LauncherJar.write(directory.resolve("bank.jar"), Bank.class.getName(), build.classPath());
        List<String> urls = mode == Bank.Mode.NARAYANA
                ? List.of()
                : List.of(startService(jar, "first", 0, environment), startService(jar, "second", 1, environment));
        services.forEach(JavaProcess::awaitReady);
        options.add("-Dbank.services=" + String.join(",", urls));
        this.caller = start(jar, "caller", "caller", databases.all());
        caller.awaitReady();
    }

    private static Servers startServers(Variant variant, Build build, int count, Namespace network) throws IOException {
        return switch (variant.mode()) {
            case PLAIN, NARAYANA -> new Servers(List.of(), List.of(), () -> {});
            case SEATA_AT, SEATA_XA -> {
                SeataServers seata = new SeataServers(count, network);
                yield new Servers(seata.processes(), seata.clientOptions(), seata::close);
            }
            case CONCORDAT -> {
                Coordinators nodes = new Coordinators(count, build);
                List<String> clientOptions = Stream.of(
                                List.of("concordat.coordinator.urls=" + nodes.urls()),
                                variant.properties(),
                                EXTRA_PROPERTIES)
                        .flatMap(List::stream)
                        .map(property -> "-D" + property)
                        .toList();
                yield new Servers(nodes.processes(), clientOptions, nodes::close);
            }
        };
    }

    /** Starts the instances of a service, and returns the URL that the caller uses. */
    private String startService(Path jar, String role, int database, Environment environment) {
        List<URI> urls = new ArrayList<>();
        for (int i = 1; i <= environment.instances(); i++) {
            services.add(
                    start(jar, role, role + "-" + i, List.of(databases.all().get(database))));
            urls.add(services.getLast().url());
        }
        if (urls.size() == 1) {
            return urls.getFirst().toString();
        }
        proxies.add(Nginx.start("127.0.0.1", urls, Settings.TARGET.resolve(name + "-nginx.log")));
        return proxies.getLast().url().toString();
    }

    private JavaProcess start(Path jar, String role, String instance, List<Database> used) {
        int port = Ports.free();
        List<String> arguments = List.of(
                "--server.port=" + port,
                "--logging.level.root=warn",
                "--spring.application.name=" + role,
                "--bank.name=" + role,
                "--bank.directory=" + directory,
                "--bank.databases=" + used.stream().map(Database::url).collect(Collectors.joining(",")),
                "--bank.users=" + used.stream().map(Database::user).collect(Collectors.joining(",")),
                "--bank.password=" + used.getFirst().password());
        JavaProcess process = new JavaProcess(
                new JavaProcess.Command(
                        role, List.of(), jar, options, arguments, URI.create("http://127.0.0.1:" + port)),
                Settings.TARGET.resolve(name + "-" + instance + ".log"),
                reaper);
        process.start();
        return process;
    }

    String name() {
        return name;
    }

    boolean supports(Case measured) {
        return variant.supports(measured) && (measured.kind() != Case.Kind.REST_CALLER || build.equals(Build.CURRENT));
    }

    Databases databases() {
        return databases;
    }

    /** Returns the number of transactions that have failed since the start. */
    long failed() {
        return ledger.failed();
    }

    /**
     * Runs the load, and checks the databases against the counts of all its runs. Cleanup after the load counts toward the
     * CPU time, but not toward the rate.
     */
    Slice run(Load load, Duration length) {
        Map<String, Duration> before = cpu();
        Load.Result result = client.post()
                .uri(caller.url() + "/load/" + length)
                .body(load)
                .retrieve()
                .requiredBody(Load.Result.class);
        if (result.committed() == 0) {
            throw new IllegalStateException("No transaction of " + name + " committed; see " + caller.log());
        }
        databases.awaitCleanup();
        Map<String, Double> spent = new TreeMap<>();
        cpu().forEach((kind, time) -> spent.put(
                kind, time.minus(before.getOrDefault(kind, Duration.ZERO)).toNanos() / 1e6 / result.committed()));
        ledger = ledger.plus(load, result);
        databases.verify(name, ledger);
        return new Slice(result, spent);
    }

    private Map<String, Duration> cpu() {
        return Map.of(
                "caller", cpuOf(handles(List.of(caller))),
                "each service", cpuOf(handles(services)).dividedBy(2),
                "servers", cpuOf(servers.processes()),
                "database", databases.cpu());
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
