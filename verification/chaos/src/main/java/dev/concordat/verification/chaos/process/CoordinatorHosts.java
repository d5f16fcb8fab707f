package dev.concordat.verification.chaos.process;

import dev.concordat.verification.chaos.host.Network;
import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks which node runs on each of the three coordinator hosts. Initially each node has its host's name, and the name
 * of a removed node is never reused. Thread-safe.
 */
public final class CoordinatorHosts {

    private static final String NODE_ID = "--concordat.node-id=";
    private static final String RAFT_ADDRESS = "--concordat.raft.address=";

    private final Commands commands;
    private final Network network;
    private final Path logs;
    private final ProcessReaper reaper;
    private final Map<String, Identity> identities = new TreeMap<>();
    private int lastNodeNumber = Sites.COORDINATORS.size();

    /**
     * The identity of a node.
     *
     * @param name the node id in the cluster
     * @param raftAddress the address for other nodes
     * @param url the URL for clients
     */
    public record Identity(String name, String raftAddress, String url) {}

    CoordinatorHosts(Commands commands, Network network, Path logs, ProcessReaper reaper) {
        this.commands = commands;
        this.network = network;
        this.logs = logs;
        this.reaper = reaper;
    }

    /** Returns the host of the named node, if it has one. */
    public synchronized Optional<String> slotOf(String name) {
        return identities.entrySet().stream()
                .filter(entry -> entry.getValue().name().equals(name))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns the node on the given host. */
    public synchronized Identity identityAt(String slot) {
        Identity identity = identities.get(slot);
        if (identity == null) {
            throw new IllegalArgumentException("no coordinator stands on " + slot);
        }
        return identity;
    }

    synchronized JavaProcess initialProcess(String slot) {
        return process(slot, slot, Sites.RAFT_PORT);
    }

    synchronized JavaProcess replacementProcess(String slot) {
        lastNodeNumber++;
        return process(slot, "n" + lastNodeNumber, Sites.RAFT_PORT + lastNodeNumber);
    }

    private JavaProcess process(String slot, String name, int raftPort) {
        JavaProcess.Command first = commands.coordinator(Sites.COORDINATORS.indexOf(slot));
        String raftAddress = network.host(slot).address() + ":" + raftPort;
        List<String> arguments = new ArrayList<>(first.arguments());
        arguments.removeIf(argument -> argument.startsWith(NODE_ID) || argument.startsWith(RAFT_ADDRESS));
        arguments.add(NODE_ID + name);
        arguments.add(RAFT_ADDRESS + raftAddress);
        identities.put(slot, new Identity(name, raftAddress, first.url().toString()));
        return new JavaProcess(
                new JavaProcess.Command(name, first.prefix(), first.jar(), first.options(), arguments, first.url()),
                logs.resolve(name + ".log"),
                reaper);
    }
}
