package dev.concordat.verification.chaos.process;

import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.host.Network;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks which node runs on each of the three coordinator hosts. Initially each node has its host's name, and the name
 * of a removed node is never reused. Thread-safe.
 */
public final class CoordinatorHosts {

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
        JavaProcess.Command command = commands.coordinator(Sites.COORDINATORS.indexOf(slot), name, raftPort);
        String raftAddress = network.host(slot).address() + ":" + raftPort;
        identities.put(slot, new Identity(name, raftAddress, command.url().toString()));
        return new JavaProcess(command, logs.resolve(name + ".log"), reaper);
    }
}
