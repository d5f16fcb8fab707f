package dev.concordat.verification.stack.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A private network for one run, with hosts on one bridge. The {@link CleanupGuard} removes it. */
public final class Network {

    private static final int HOST_MACHINE_OCTET = 254;

    private final Map<String, Host> hosts = new TreeMap<>();
    private final Host hostMachine;
    private final String network;

    private Network(String id, int subnet, List<String> names, CleanupGuard cleanupGuard) {
        String base = "10." + subnet + ".0.";
        String bridge = id + "br";
        this.network = base + "0/24";
        this.hostMachine = new Host("client", base + HOST_MACHINE_OCTET, "");
        cleanupGuard.onExit("[ ! -e /sys/class/net/%s ] || ip link del %s".formatted(bridge, bridge));
        Shell.run("ip", "link", "add", bridge, "type", "bridge");
        Shell.run("ip", "link", "set", bridge, "up");
        Shell.run("ip", "addr", "add", hostMachine.address() + "/24", "dev", bridge);
        for (String name : names) {
            Host host = new Host(name, base + (hosts.size() + 1), id + "-" + name);
            hosts.put(name, host);
            createHost(host, id + "v" + hosts.size(), bridge, cleanupGuard);
        }
    }

    /**
     * Creates a network with the named hosts.
     *
     * @param id the run's short name, which prefixes all created resources
     */
    public static Network of(String id, List<String> names, CleanupGuard cleanupGuard) {
        return new Network(id, freeSubnet(), names, cleanupGuard);
    }

    /** Returns the named host; {@code client} is this machine. */
    public Host host(String name) {
        Host host = name.equals(hostMachine.name()) ? hostMachine : hosts.get(name);
        if (host == null) {
            throw new IllegalArgumentException("no host " + name + " among " + hosts.keySet());
        }
        return host;
    }

    /** Returns all hosts except this machine. */
    public List<Host> namespacedHosts() {
        return List.copyOf(hosts.values());
    }

    /** Returns this machine as seen from the other hosts. */
    public Host hostMachine() {
        return hostMachine;
    }

    /** Returns the subnet in CIDR notation. */
    public String network() {
        return network;
    }

    /** Breaks the TCP connections between two hosts. */
    public void resetConnections(Host host, Host peer) {
        List<String> command = new ArrayList<>(host.prefix());
        command.addAll(List.of("ss", "-K", "-t", "dst", peer.address()));
        Shell.runWithInput("", command);
    }

    private static void createHost(Host host, String link, String bridge, CleanupGuard cleanupGuard) {
        String name = host.namespace();
        cleanupGuard.onExit("[ ! -e /run/netns/%s ] || ip netns del %s".formatted(name, name));
        Shell.run("ip", "netns", "add", name);
        // A socket that still retransmits keeps its namespace, and with it the link.
        cleanupGuard.onExit("[ ! -e /sys/class/net/%s ] || ip link del %s".formatted(link, link));
        Shell.run("ip", "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", name);
        Shell.run("ip", "link", "set", link, "master", bridge, "up");
        Shell.run("ip", "-n", name, "addr", "add", host.address() + "/24", "dev", "eth0");
        Shell.run("ip", "-n", name, "link", "set", "lo", "up");
        Shell.run("ip", "-n", name, "link", "set", "eth0", "up");
    }

    private static int freeSubnet() {
        String used = Shell.run("ip", "-4", "-o", "addr") + Shell.run("ip", "-4", "route");
        for (int subnet = 200; subnet < 255; subnet++) {
            if (!used.contains("10." + subnet + ".")) {
                return subnet;
            }
        }
        throw new IllegalStateException("all networks from 10.200 to 10.254 are in use");
    }
}
