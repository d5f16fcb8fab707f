package dev.concordat.verification.chaos.crash;

import static org.awaitility.Awaitility.await;

import dev.concordat.sample.driver.BankLedgers;
import dev.concordat.verification.chaos.oracle.CoordinatorClient;
import dev.concordat.verification.chaos.oracle.History;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.stack.Cluster;
import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.Site;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.stack.host.Shell;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.PostgresSite;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.condition.OS;

/**
 * Runs the sample as processes with crash points, and heals it after a fault.
 * The service bank-a uses MariaDB, and the others use PostgreSQL. Not thread-safe.
 */
final class CrashFixture implements AutoCloseable {

    /** The same as the startup limit of {@link JavaProcess}. */
    private static final Duration LIMIT = Duration.ofMinutes(4);

    /** Whether the bundled MariaDB runs on this platform. Otherwise bank-a uses PostgreSQL too. */
    static final boolean HAS_MARIADB = OS.LINUX.isCurrentOs() && "amd64".equals(System.getProperty("os.arch"));

    private static final int NODES = 3;
    private static final int ACCOUNTS = 100;
    private static final String NO_TOKEN = "none";
    private static final List<String> SERVICES = List.of("bank-a", "bank-b", "transfer");

    private final ProcessReaper reaper;
    private final Path directory;
    private final @Nullable Disks disks;
    private final Map<String, CrashTrigger> triggers = new TreeMap<>();
    private final StackPlan plan;
    private final DatabaseProxy databaseProxy;
    private final Stack stack;
    private final History history;
    private final CoordinatorClient coordinators;
    private final RetryingInitiator retryingInitiator;
    private final RecoveryVerifier verifier;
    private final OutcomeAudit outcomes;
    private int accounts;

    /** Starts all processes, and stops them again if that fails. */
    CrashFixture(Setup setup) {
        this.directory = temporary(Path.of("/tmp"), "concordat-crash-");
        this.reaper = ProcessReaper.start(directory);
        this.disks = setup.disks() ? new Disks(directory, nodes(), setup.ignoresFsync()) : null;
        StackPorts ports = StackPorts.free(NODES);
        this.databaseProxy = DatabaseProxy.to(ports.postgres());
        this.plan = plan(setup, ports);
        this.stack = Stack.prepare(plan, site(), HAS_MARIADB ? Set.of("bank-a") : Set.of());
        this.history = new History(plan.logs().resolve("history.jsonl"));
        this.coordinators = coordinators(history);
        this.outcomes = new OutcomeAudit(stack);
        this.verifier = new RecoveryVerifier(stack, coordinators, history, outcomes);
        this.retryingInitiator = new RetryingInitiator(coordinators, stack, outcomes);
        try {
            stack.startCoordinators();
            stack.startServices();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private StackPlan plan(Setup setup, StackPorts ports) {
        Agent agent = Agent.in(
                directory,
                Stream.of(
                                Arrays.stream(CrashPoint.values()).map(CrashPoint::rule),
                                Arrays.stream(BatchPoint.values()).map(BatchPoint::rule),
                                Arrays.stream(SnapshotPoint.values()).map(SnapshotPoint::rule),
                                Stream.of(CoordinatorScenarios.RULE),
                                setup.rules().stream())
                        .flatMap(rules -> rules)
                        .toList());
        Map<String, List<String>> extra = new HashMap<>();
        Map<String, Site> sites = new HashMap<>();
        for (String name : Stream.concat(nodes().stream(), SERVICES.stream()).toList()) {
            CrashTrigger trigger = new CrashTrigger(directory.resolve(name));
            triggers.put(name, trigger);
            sites.put(name, new Site("127.0.0.1", agent.prefix(trigger.directory())));
        }
        for (String node : nodes()) {
            List<String> arguments = new ArrayList<>(setup.arguments());
            if (disks != null) {
                arguments.add("--concordat.data-dir=" + disks.dataOf(node));
                List<String> prefix = new ArrayList<>(disks.prefixOf(node));
                prefix.addAll(agent.prefix(trigger(node).directory()));
                sites.put(node, new Site("127.0.0.1", prefix));
            }
            extra.put(node, arguments);
        }
        extra.put("transfer", List.of("--transfer.timeout=PT5S"));
        extra.put("bank-a", List.of(Commands.ACCEPT_UNSIGNED));
        extra.put(
                "bank-b",
                List.of(
                        Commands.ACCEPT_UNSIGNED,
                        "--spring.datasource.url=jdbc:postgresql://127.0.0.1:" + databaseProxy.port() + "/bank_b"));
        Path repository =
                Path.of(System.getProperty("crash.repository", "../..")).toAbsolutePath();
        Path logs = temporary(Path.of("target/crash-logs").toAbsolutePath(), "rig-");
        return new StackPlan(repository, logs, ports, extra, sites);
    }

    private static Path temporary(Path parent, String prefix) {
        try {
            return Files.createTempDirectory(Files.createDirectories(parent), prefix);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private PostgresSite site() {
        int port = plan.ports().postgres();
        return disks == null
                ? PostgresSite.local(port)
                : disks.databaseSite(port, plan.logs().resolve("postgres.log"));
    }

    private static List<String> nodes() {
        return IntStream.range(0, NODES).mapToObj(Commands::node).toList();
    }

    Stack stack() {
        return stack;
    }

    RetryingInitiator client() {
        return retryingInitiator;
    }

    OutcomeAudit outcomes() {
        return outcomes;
    }

    CoordinatorClient coordinators() {
        return coordinators;
    }

    /** Creates a client that records into a separate history. */
    CoordinatorClient coordinators(History kept) {
        Map<String, URI> urls = new TreeMap<>();
        stack.coordinators().forEach(node -> urls.put(node.name(), node.url()));
        return new CoordinatorClient(urls, NO_TOKEN, kept);
    }

    /** Returns the proxy between bank-b and its database. */
    DatabaseProxy databaseProxy() {
        return databaseProxy;
    }

    RecoveryVerifier verifier() {
        return verifier;
    }

    BankLedgers ledgers() {
        return stack.ledgers();
    }

    boolean hasDisks() {
        return disks != null;
    }

    Disks disks() {
        return Objects.requireNonNull(disks, "a rig with disks");
    }

    CrashTrigger trigger(JavaProcess process) {
        return trigger(process.name());
    }

    private CrashTrigger trigger(String name) {
        CrashTrigger found = triggers.get(name);
        if (found == null) {
            throw new IllegalArgumentException("no orders for " + name);
        }
        return found;
    }

    /** Returns the next account. No in-doubt transaction locks it, because every scenario ends without one. */
    int nextAccount() {
        return accounts++ % ACCOUNTS + 1;
    }

    JavaProcess leader() {
        Cluster cluster = new Cluster(stack.coordinators());
        return await().atMost(LIMIT).until(cluster::leader, Optional::isPresent).orElseThrow();
    }

    /** Whether the other nodes have elected a leader among themselves. */
    boolean isLedByAnotherThan(JavaProcess leader) {
        return new Cluster(followersOf(leader)).leader().isPresent();
    }

    List<JavaProcess> followersOf(JavaProcess leader) {
        return stack.coordinators().stream().filter(node -> node != leader).toList();
    }

    JavaProcess process(CrashPoint.Victim victim, JavaProcess leader) {
        return switch (victim) {
            case LEADER -> leader;
            case FOLLOWER -> followersOf(leader).getFirst();
            case BANK_A -> stack.bankA();
            case BANK_B -> stack.bankB();
            case TRANSFER_SERVICE -> stack.transfer();
        };
    }

    /** Sends a signal that the Java process API does not support. */
    static void signal(String name, JavaProcess process) {
        Shell.run("kill", "-" + name, Long.toString(process.pid()));
    }

    /** Starts a second instance of bank-b on the same database. */
    JavaProcess secondBankB() {
        String name = "bank-b-2";
        StackPlan other = new StackPlan(
                plan.repository(),
                plan.logs(),
                plan.ports(),
                Map.of(name, List.of("--concordat.participant.name=bank-b", Commands.ACCEPT_UNSIGNED)));
        JavaProcess process = new JavaProcess(
                new Commands(other, directory).bank(name, Ports.free(), stack.bankDatabase(1)),
                plan.logs().resolve(name + ".log"),
                reaper);
        process.start();
        process.awaitReady();
        return process;
    }

    /**
     * Disarms all crash points, resumes and restarts all processes, repairs the disks, and waits until everything is
     * ready.
     */
    void heal() {
        triggers.values().forEach(CrashTrigger::disarm);
        stack.processes().stream().filter(JavaProcess::isAlive).forEach(process -> signal("CONT", process));
        if (disks != null) {
            disks.heal();
        }
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!stack.postgres().isAlive() || !stack.processes().stream().allMatch(JavaProcess::isReady)) {
            if (!stack.postgres().isAlive()) {
                stack.postgres().restart();
            }
            stack.processes().stream().filter(process -> !process.isAlive()).forEach(JavaProcess::start);
            if (System.nanoTime() > deadline) {
                throw new AssertionError("not everybody is ready minutes after healing; see " + stack.logs());
            }
            Sleep.millis(50);
        }
    }

    @Override
    public void close() {
        triggers.values().forEach(CrashTrigger::disarm);
        stack.processes().stream().filter(JavaProcess::isAlive).forEach(process -> signal("CONT", process));
        stack.close();
        databaseProxy.close();
        history.close();
        if (disks != null) {
            disks.close();
        }
        reaper.close();
    }
}
