package dev.concordat.verification.stack;

import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.UnpackedJar;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds the command lines of a stack's processes. */
public final class Commands {

    private static final String COORDINATOR = "coordinator/target/concordat-coordinator.jar";
    private static final String BANK = "sample-bank/bank/target/concordat-sample-bank.jar";
    private static final String TRANSFER = "sample-bank/transfer/target/concordat-sample-transfer.jar";

    /** For the arguments of a bank whose callers write the context header by hand. */
    public static final String ACCEPT_UNSIGNED = "--concordat.propagation.accept-unsigned=true";

    /** Shared by all stacks of this JVM, because some tests add an instance to a running stack. */
    private static final String SECRET = UUID.randomUUID().toString();

    private final StackPlan plan;
    private final Path data;
    private final Function<Path, UnpackedJar> layout;

    /**
     * Uses AOT caches if quick starts are enabled, and performs this build's {@link TrainingRun} if it has not run yet.
     *
     * @param data the parent of the coordinators' data directories
     */
    public Commands(StackPlan plan, Path data) {
        this(plan, data, TrainingRun::withCache);
        TrainingRun.runIfNeeded(plan.repository(), System.err::println);
    }

    /**
     * Uses a custom jar layout.
     *
     * @param data the parent of the coordinators' data directories
     * @param layout maps a built jar to the jar and options to start
     */
    public Commands(StackPlan plan, Path data, Function<Path, UnpackedJar> layout) {
        this.plan = plan;
        this.data = data;
        this.layout = layout;
    }

    /** Returns the built jars that a stack needs. */
    static List<Path> jars(Path repository) {
        return Stream.of(COORDINATOR, BANK, TRANSFER)
                .map(jar -> requireBuilt(repository, jar))
                .toList();
    }

    /** Returns the command for the coordinator with the given index. */
    public JavaProcess.Command coordinator(int index) {
        return coordinator(index, node(index), plan.ports().raft().get(index));
    }

    /** Returns the command for a node with its own id and Raft port, in the place of the one with the given index. */
    public JavaProcess.Command coordinator(int index, String id, int raftPort) {
        CoordinatorNode node =
                nodeAt(index, id, raftPort).withMembers(members()).withOwnUrl();
        return command(id, node(index), COORDINATOR, node.url(), node.arguments());
    }

    /** Returns the command for the named bank. */
    public JavaProcess.Command bank(String name, int port, Database database) {
        return service(name, BANK, port, database, List.of());
    }

    /** Returns the command for the transfer service. */
    public JavaProcess.Command transfer(Database database) {
        StackPorts ports = plan.ports();
        return service(
                "transfer",
                TRANSFER,
                ports.transfer(),
                database,
                List.of(
                        // The demo and the chaos runs go on while a bank is stopped.
                        "--concordat.await-completion=1s",
                        "--transfer.data-dir=" + data.resolve("transfer"),
                        "--transfer.banks.bank-a=" + url("bank-a", ports.bankA()),
                        "--transfer.banks.bank-b=" + url("bank-b", ports.bankB())));
    }

    /** Returns the node id of the coordinator with the given index. */
    public static String node(int index) {
        return "n" + (index + 1);
    }

    private JavaProcess.Command service(
            String name, String jar, int port, Database database, List<String> extraArguments) {
        List<String> arguments = new ArrayList<>(List.of(
                "--server.port=" + port,
                "--concordat.participant.name=" + name,
                "--concordat.participant.url=" + url(name, port),
                "--concordat.coordinator.urls=" + coordinatorUrls(),
                "--concordat.propagation.secrets=" + SECRET,
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + database.user(),
                "--spring.datasource.password=" + database.password()));
        if (isMariaDb(database)) {
            arguments.add("--spring.profiles.include=mariadb");
        }
        arguments.addAll(extraArguments);
        return command(name, name, jar, url(name, port), arguments);
    }

    static boolean isMariaDb(Database database) {
        return database.url().startsWith("jdbc:mariadb:");
    }

    private static Path requireBuilt(Path repository, String jar) {
        Path file = repository.resolve(jar);
        if (!Files.isRegularFile(file)) {
            throw new IllegalStateException(jar + " is missing; build it first: mvn -Dmaven.test.skip package");
        }
        return file;
    }

    /** Applies the site and the arguments that the plan has for {@code slot}. */
    private JavaProcess.Command command(String name, String slot, String jar, URI url, List<String> defaults) {
        List<String> arguments = new ArrayList<>(defaults);
        arguments.add("--server.address=" + plan.siteOf(slot).address());
        List<String> extra = plan.extraFor(slot);
        arguments.removeIf(
                argument -> extra.stream().anyMatch(other -> key(other).equals(key(argument))));
        arguments.addAll(extra);
        UnpackedJar unpacked = layout.apply(requireBuilt(plan.repository(), jar));
        List<String> options = new ArrayList<>(UnpackedJar.SMALL_JVM_OPTIONS);
        options.addAll(unpacked.options());
        return new JavaProcess.Command(name, plan.siteOf(slot).prefix(), unpacked.jar(), options, arguments, url);
    }

    private List<CoordinatorNode> members() {
        List<Integer> raft = plan.ports().raft();
        return IntStream.range(0, raft.size())
                .mapToObj(index -> nodeAt(index, node(index), raft.get(index)))
                .toList();
    }

    private CoordinatorNode nodeAt(int index, String id, int raftPort) {
        String slot = node(index);
        URI url = url(slot, plan.ports().coordinators().get(index));
        return CoordinatorNode.at(id, url, plan.siteOf(slot).address() + ":" + raftPort, data.resolve(slot));
    }

    private String coordinatorUrls() {
        return members().stream().map(member -> member.url().toString()).collect(Collectors.joining(","));
    }

    private URI url(String process, int port) {
        return URI.create("http://" + plan.siteOf(process).address() + ":" + port);
    }

    private static String key(String argument) {
        return argument.substring(0, argument.indexOf('='));
    }
}
