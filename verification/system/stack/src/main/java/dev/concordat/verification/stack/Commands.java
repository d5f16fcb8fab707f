package dev.concordat.verification.stack;

import dev.concordat.sample.driver.BuiltJar;
import dev.concordat.sample.driver.ServiceArguments;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.UnpackedJar;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds the command lines of a stack's processes. */
public final class Commands {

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
        return Stream.of(BuiltJar.values()).map(jar -> jar.in(repository)).toList();
    }

    /** Returns the command for the coordinator with the given index. */
    public JavaProcess.Command coordinator(int index) {
        return coordinator(index, node(index), plan.ports().raft().get(index));
    }

    /** Returns the command for a node with its own id and Raft port, in the place of the one with the given index. */
    public JavaProcess.Command coordinator(int index, String id, int raftPort) {
        CoordinatorNode node =
                nodeAt(index, id, raftPort).withMembers(members()).withOwnUrl();
        return command(id, node(index), BuiltJar.COORDINATOR, node.url(), node.arguments());
    }

    /** Returns the command for the named bank. */
    public JavaProcess.Command bank(String name, int port, Database database) {
        URI url = url(name, port);
        return command(name, name, BuiltJar.BANK, url, services().bank(name, url, SampleDatabases.forDriver(database)));
    }

    /** Returns the command for the transfer service. */
    public JavaProcess.Command transfer(Database database) {
        StackPorts ports = plan.ports();
        URI url = url("transfer", ports.transfer());
        List<String> arguments = services()
                .transfer(
                        url,
                        SampleDatabases.forDriver(database),
                        url("bank-a", ports.bankA()),
                        url("bank-b", ports.bankB()),
                        data.resolve("transfer"));
        return command("transfer", "transfer", BuiltJar.TRANSFER, url, arguments);
    }

    /** Returns the node id of the coordinator with the given index. */
    public static String node(int index) {
        return "n" + (index + 1);
    }

    private ServiceArguments services() {
        return new ServiceArguments(members().stream().map(CoordinatorNode::url).toList(), SECRET);
    }

    /** Applies the site and the arguments that the plan has for {@code slot}. */
    private JavaProcess.Command command(String name, String slot, BuiltJar jar, URI url, List<String> defaults) {
        List<String> arguments = new ArrayList<>(defaults);
        arguments.add("--server.address=" + plan.siteOf(slot).address());
        List<String> extra = plan.extraFor(slot);
        arguments.removeIf(
                argument -> extra.stream().anyMatch(other -> key(other).equals(key(argument))));
        arguments.addAll(extra);
        UnpackedJar unpacked = layout.apply(jar.in(plan.repository()));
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

    private URI url(String process, int port) {
        return URI.create("http://" + plan.siteOf(process).address() + ":" + port);
    }

    private static String key(String argument) {
        return argument.substring(0, argument.indexOf('='));
    }
}
