package dev.concordat.verification.chaos.process;

import dev.concordat.sample.driver.BankLedgers;
import dev.concordat.verification.chaos.host.FaultControl;
import dev.concordat.verification.chaos.host.Firewall;
import dev.concordat.verification.chaos.host.LoopDisk;
import dev.concordat.verification.chaos.host.RunDirectory;
import dev.concordat.verification.chaos.host.Tools;
import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.Leftovers;
import dev.concordat.verification.stack.SampleDatabases;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.host.CleanupGuard;
import dev.concordat.verification.stack.host.Host;
import dev.concordat.verification.stack.host.Network;
import dev.concordat.verification.stack.host.Shell;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.Nginx;
import dev.concordat.verification.support.ProcessReaper;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The sample deployed for chaos runs. Each JVM and PostgreSQL server has its own host, and each coordinator and
 * PostgreSQL server its own disk. The two instances of bank-b have their nginx and MariaDB on this machine. Everything
 * except the logs is removed when it is closed or this JVM exits.
 */
public final class TestBed implements AutoCloseable {

    private static final int DISK_MEGABYTES = 192;

    private final CleanupGuard cleanupGuard = new CleanupGuard();
    private final Path logs;
    private final ProcessReaper reaper;
    private final Tools tools;
    private final Network network;
    private final Firewall firewall;
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final Map<String, LoopDisk> disks = new LinkedHashMap<>();
    private final Map<String, FaultControl> controls = new LinkedHashMap<>();
    private final List<LocalPostgres> servers = new ArrayList<>();
    private final List<URI> instances = new ArrayList<>();
    private final LocalMySql mariaDb;
    private final Nginx proxy;
    private final BankLedgers ledgers;
    private final CoordinatorHosts coordinators;

    private TestBed(Path repository, Path logs, boolean earlyPrepare, RunDirectory run) {
        this.logs = logs;
        cleanupGuard.onExit("rm -rf " + run.path());
        this.tools = Tools.compile(run.path().resolve("tools"));
        this.network = Network.of(run.id(), Sites.HOSTS, cleanupGuard);
        this.firewall = new Firewall(network.namespacedHosts());
        for (String name : Sites.DISKS) {
            disks.put(
                    name,
                    LoopDisk.create(
                            tools,
                            run.path().resolve(name + ".img"),
                            run.path().resolve(name),
                            DISK_MEGABYTES,
                            cleanupGuard));
        }
        for (String name : Sites.HOSTS) {
            controls.put(
                    name,
                    new FaultControl(
                            tools,
                            run.path().resolve(name + ".control"),
                            run.path().resolve(name)));
        }
        this.reaper = ProcessReaper.start(run.path().resolve("leash"));
        Sites sites = new Sites(network, controls);
        Database bankA = createDatabase("db-a", "bank_a", sites, run);
        Database transfer = createDatabase("db-b", "transfer", sites, run);
        String bridge = network.hostMachine().address();
        this.mariaDb = LocalMySql.start("--bind-address=127.0.0.1," + bridge);
        nodes.put("mariadb", new Node("mariadb", network.hostMachine(), new MariaDbProgram(mariaDb)));
        Database local = mariaDb.createDatabase("bank_b");
        Database bankB =
                new Database(local.name(), local.url().replace("127.0.0.1", bridge), local.user(), local.password());
        this.proxy = Nginx.start(bridge, sites.bankBInstances(), logs.resolve("nginx.log"));
        this.ledgers = SampleDatabases.ledgers(List.of(bankA, bankB), transfer);
        StackPlan plan = sites.plan(repository, logs, proxy.url(), earlyPrepare);
        Commands commands = new Commands(plan, run.path());
        this.coordinators = new CoordinatorHosts(commands, network, logs, reaper);
        Sites.COORDINATORS.forEach(
                slot -> nodes.put(slot, new Node(network.host(slot), new Service(coordinators.initialProcess(slot)))));
        addService(commands.bank("bank-a", plan.ports().bankA(), bankA), logs);
        addService(commands.bank("bank-b", plan.ports().bankB(), bankB), logs);
        addService(commands.bank("bank-b2", plan.ports().bankB(), bankB), logs);
        addService(commands.transfer(transfer), logs);
    }

    /**
     * Creates the hosts, disks and databases. A {@link Supervisor} must start the services.
     *
     * @param repository the root of the built source tree
     * @param earlyPrepare whether the transfers select {@code Prepare.ON_RETURN}
     */
    public static TestBed create(Path repository, Path logs, boolean earlyPrepare) {
        return new TestBed(repository, logs, earlyPrepare, RunDirectory.create());
    }

    /** Returns the directory of the processes' logs. */
    public Path logs() {
        return logs;
    }

    public Network network() {
        return network;
    }

    public Firewall firewall() {
        return firewall;
    }

    public Tools tools() {
        return tools;
    }

    public ProcessReaper reaper() {
        return reaper;
    }

    /** Returns a reader for the services' databases. */
    public BankLedgers ledgers() {
        return ledgers;
    }

    public Leftovers leftovers() {
        return new Leftovers(
                Stream.concat(servers.stream().map(LocalPostgres::admin), Stream.of(mariaDb.admin()))
                        .toList(),
                instances);
    }

    /** Returns the hosts of all nodes, including this machine. */
    public List<Host> hosts() {
        return nodes.values().stream().map(Node::host).toList();
    }

    /** Returns the nodes in start order. */
    public List<Node> nodes() {
        return List.copyOf(nodes.values());
    }

    public Node node(String name) {
        return require(nodes, name);
    }

    /** Returns the assignment of coordinator nodes to hosts. */
    public CoordinatorHosts coordinators() {
        return coordinators;
    }

    /**
     * Replaces a held-down node with one that has a new name and an empty disk. The new node waits to be added to the
     * cluster.
     */
    public void replaceCoordinator(String slot) {
        disk(slot).replace();
        node(slot).replaceProgram(new Service(coordinators.replacementProcess(slot)));
    }

    /** Returns the disk of a coordinator or a database server. */
    public LoopDisk disk(String name) {
        return require(disks, name);
    }

    /** Returns the control for the clock and disk faults of a host's processes. */
    public FaultControl control(String name) {
        return require(controls, name);
    }

    /** Removes every fault that can be removed immediately. Killed processes are left for the supervisor to restart. */
    public void heal() {
        disks.values().forEach(LoopDisk::thaw);
        controls.values().forEach(FaultControl::heal);
        firewall.clear();
        nodes.values().forEach(Node::heal);
        Sites.COORDINATORS.forEach(name -> disk(name).removeFiller());
    }

    @Override
    public void close() {
        heal();
        for (Node node : nodes.values()) {
            node.holdDown();
            node.kill();
        }
        servers.forEach(LocalPostgres::close);
        mariaDb.close();
        proxy.close();
        reaper.close();
        cleanupGuard.close();
    }

    private Database createDatabase(String server, String name, Sites sites, RunDirectory run) {
        LocalPostgres postgres = LocalPostgres.start(sites.postgres(server, run.path()));
        servers.add(postgres);
        // initdb does not flush its files, so a power cut could leave a server that cannot start.
        Shell.run("sync", "--file-system", run.path().resolve(server).toString());

        nodes.put(server, new Node(network.host(server), new PostgresProgram(postgres)));
        return postgres.createDatabase(name);
    }

    private void addService(JavaProcess.Command command, Path logs) {
        JavaProcess process = new JavaProcess(command, logs.resolve(command.name() + ".log"), reaper);
        instances.add(command.url());
        nodes.put(command.name(), new Node(network.host(command.name()), new Service(process)));
    }

    private static <T> T require(Map<String, T> all, String name) {
        T found = all.get(name);
        if (found == null) {
            throw new IllegalArgumentException("no " + name + " among " + all.keySet());
        }
        return found;
    }
}
