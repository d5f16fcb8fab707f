package dev.concordat.verification.benchmark.failover;

import dev.concordat.sample.driver.BuiltJar;
import dev.concordat.verification.stack.Cluster;
import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.Site;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.ColdStart;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the sample bank with three coordinators, which are known by host names and can restart at new addresses. */
final class MovableStack implements AutoCloseable {

    static final int NODES = 3;

    private final StackPorts ports = StackPorts.free(NODES);
    private final Path logs;
    private final ProcessReaper reaper;
    private final NodeAddresses addresses;
    private final Commands commands;
    private final LocalPostgres postgres;
    private final List<JavaProcess> nodes = new ArrayList<>();
    private final List<JavaProcess> services = new ArrayList<>();

    /** Starts only PostgreSQL. The coordinators get an AOT cache of their startup. */
    MovableStack(Path repository, Path logs) throws IOException {
        Path data = Files.createTempDirectory("concordat-restarts-");
        this.logs = logs;
        this.reaper = ProcessReaper.start(data);
        this.addresses = new NodeAddresses(data.resolve("hosts"));
        Map<String, Site> sites = new HashMap<>();
        for (int index = 0; index < NODES; index++) {
            String node = Commands.node(index);
            addresses.assign(node);
            sites.put(node, new Site(NodeAddresses.hostOf(node), addresses.prefix()));
        }
        for (String service : List.of("bank-a", "bank-b", "transfer")) {
            sites.put(service, new Site(Site.LOCAL.address(), addresses.prefix()));
        }
        Path coordinator = BuiltJar.COORDINATOR.in(repository);
        this.commands = new Commands(
                new StackPlan(repository, logs, ports, Map.of(), sites),
                data,
                jar -> jar.equals(coordinator)
                        ? UnpackedJar.of(jar)
                        : new UnpackedJar(UnpackedJar.unpacked(jar).jar(), ColdStart.JVM_OPTIONS));
        this.postgres = LocalPostgres.start();
    }

    /** Starts the coordinators and the services, and waits until they are ready. */
    void start() {
        for (int index = 0; index < NODES; index++) {
            nodes.add(startNode(index));
        }
        nodes.forEach(JavaProcess::awaitReady);
        services.add(launch(commands.bank("bank-a", ports.bankA(), createDatabase())));
        services.add(launch(commands.bank("bank-b", ports.bankB(), createDatabase())));
        services.add(launch(commands.transfer(createDatabase())));
        services.forEach(JavaProcess::awaitReady);
    }

    Database createDatabase() {
        return postgres.createDatabase();
    }

    URI transferUrl() {
        return services.getLast().url();
    }

    JavaProcess node(int index) {
        return nodes.get(index);
    }

    int awaitLeader() throws InterruptedException {
        return nodes.indexOf(FailoverCluster.awaitLeader(new Cluster(nodes)));
    }

    /** Stops the node with SIGTERM, starts it again, and waits until it is ready. */
    void restart(int index, boolean atNewAddress) throws IOException {
        nodes.get(index).stop();
        if (atNewAddress) {
            String node = Commands.node(index);
            addresses.abandon(node, ports.coordinators().get(index));
            addresses.abandon(node, ports.raft().get(index));
            addresses.assign(node);
        }
        nodes.set(index, startNode(index));
        nodes.get(index).awaitReady();
    }

    /** This JVM does not read the hosts file, so it reaches the node by its address. */
    private JavaProcess startNode(int index) {
        JavaProcess.Command named = commands.coordinator(index);
        URI url = URI.create("http://" + addresses.addressOf(named.name()) + ":"
                + named.url().getPort());
        return launch(new JavaProcess.Command(
                named.name(), named.prefix(), named.jar(), named.options(), named.arguments(), url));
    }

    private JavaProcess launch(JavaProcess.Command command) {
        JavaProcess process = new JavaProcess(command, logs.resolve(command.name() + ".log"), reaper);
        process.start();
        return process;
    }

    @Override
    public void close() throws IOException {
        try (reaper;
                postgres;
                addresses) {
            Stream.concat(services.stream(), nodes.stream()).forEach(JavaProcess::kill);
        }
    }
}
