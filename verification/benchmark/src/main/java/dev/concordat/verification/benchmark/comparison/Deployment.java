package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.Build;
import dev.concordat.verification.benchmark.Coordinators;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.app.Bank;
import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LauncherJar;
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
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** The caller, the two services and the databases of one product, each in its own process. */
final class Deployment implements AutoCloseable {

    private final String name;
    private final Databases databases = new Databases();
    private final Path directory = Files.createTempDirectory("concordat-banks-");
    private final ProcessReaper reaper = ProcessReaper.start(directory);
    private final RestClient client = RestClient.builder()
            .requestFactory(new SimpleClientHttpRequestFactory())
            .build();
    private final List<String> options = new ArrayList<>(Settings.JVM);
    private final List<ProcessHandle> servers;
    private final List<JavaProcess> services = new ArrayList<>();
    private final JavaProcess caller;
    private long transfers;

    /** The result of a load, with the CPU time per transfer in milliseconds, by kind of process. */
    record Slice(Load.Result result, Map<String, Double> cpu) {}

    private Deployment(
            String name, Bank.Mode mode, Build build, List<ProcessHandle> servers, List<String> clientOptions)
            throws IOException {
        this.name = name;
        this.servers = servers;
        options.addAll(clientOptions);
        options.addAll(List.of("-Dbank.mode=" + mode, "-Dconcordat.enabled=" + (mode == Bank.Mode.CONCORDAT)));
        Path jar = LauncherJar.write(directory.resolve("bank.jar"), Bank.class.getName(), build.classPath());
        if (mode != Bank.Mode.NARAYANA) {
            services.add(start(jar, "first", List.of(databases.both().getFirst())));
            services.add(start(jar, "second", List.of(databases.both().getLast())));
        }
        services.forEach(JavaProcess::awaitReady);
        options.add("-Dbank.services="
                + services.stream().map(service -> service.url().toString()).collect(Collectors.joining(",")));
        this.caller = start(jar, "caller", databases.both());
        caller.awaitReady();
    }

    static Deployment withoutServers(String name, Bank.Mode mode) throws IOException {
        return new Deployment(name, mode, Build.CURRENT, List.of(), List.of());
    }

    static Deployment of(SeataServers servers) throws IOException {
        return new Deployment("Seata", Bank.Mode.SEATA, Build.CURRENT, servers.processes(), servers.clientOptions());
    }

    static Deployment of(Coordinators nodes, Build build) throws IOException {
        return new Deployment(
                build.equals(Build.CURRENT) ? "Concordat" : "baseline",
                Bank.Mode.CONCORDAT,
                build,
                nodes.processes(),
                List.of("-Dconcordat.coordinator.urls=" + nodes.urls()));
    }

    private JavaProcess start(Path jar, String role, List<Database> used) {
        int port = Ports.free();
        List<String> arguments = List.of(
                "--server.port=" + port,
                "--logging.level.root=warn",
                "--spring.application.name=" + role,
                "--bank.name=" + role,
                "--bank.directory=" + directory,
                "--bank.databases=" + used.stream().map(Database::url).collect(Collectors.joining(",")),
                "--bank.user=" + used.getFirst().user(),
                "--bank.password=" + used.getFirst().password());
        JavaProcess process = new JavaProcess(
                new JavaProcess.Command(
                        role, List.of(), jar, options, arguments, URI.create("http://127.0.0.1:" + port)),
                Settings.TARGET.resolve(name + "-" + role + ".log"),
                reaper);
        process.start();
        return process;
    }

    String name() {
        return name;
    }

    boolean supports(Load load) {
        return !load.remote() || !services.isEmpty();
    }

    /** Runs the load, and checks that the databases hold every transfer that succeeded. */
    Slice run(Load load, Duration length) {
        Map<String, Duration> before = cpu();
        Load.Result result = client.post()
                .uri(caller.url() + "/load/" + length)
                .body(load)
                .retrieve()
                .requiredBody(Load.Result.class);
        Map<String, Double> spent = new TreeMap<>();
        cpu().forEach((kind, time) -> spent.put(
                kind, time.minus(before.getOrDefault(kind, Duration.ZERO)).toNanos() / 1e6 / result.transfers()));
        transfers += result.transfers();
        databases.verify(transfers);
        return new Slice(result, spent);
    }

    private Map<String, Duration> cpu() {
        return Map.of(
                "caller", cpuOf(handles(List.of(caller))),
                "each service", cpuOf(handles(services)).dividedBy(2),
                "servers", cpuOf(servers),
                "PostgreSQL", databases.cpu());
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
        reaper.close();
        databases.close();
    }
}
