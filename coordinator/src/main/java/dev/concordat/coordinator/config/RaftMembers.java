package dev.concordat.coordinator.config;

import dev.concordat.coordinator.log.raft.RaftOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the Raft members from the properties. */
final class RaftMembers {

    private static final String MEMBERS = "concordat.raft.members";
    private static final String ADDRESS = "concordat.raft.address";
    private static final String NODE = "concordat.node-id";
    private static final String DEFAULT_NODE_ID = "n1";
    /** Commas, or the blanks and line breaks of a multi-line YAML text. */
    private static final Pattern SEPARATOR = Pattern.compile("\\s*,\\s*|(?<=[0-9])\\s+(?![\\s=])");

    private static final Pattern HOST_AND_PORT = Pattern.compile("([^\\s/;=]+):([0-9]{1,5})");
    private static final int MAX_PORT = 65_535;

    private final ConcordatProperties properties;
    private final Loopback loopback;

    RaftMembers(ConcordatProperties properties, Loopback loopback) {
        this.properties = properties;
        this.loopback = loopback;
    }

    /**
     * This node's id and the configured members.
     *
     * @param joining whether the node is not a member yet and is to be added to a running cluster
     */
    record InitialMembers(String node, List<RaftOptions.Member> members, boolean joining) {}

    InitialMembers read() {
        List<String> list = properties.raft().members();
        InitialMembers initialMembers = list == null ? singleNode() : multiNode(list);
        RaftOptions.Member self = self(initialMembers.node(), initialMembers.members());
        boolean secured =
                properties.raft().sslBundle() != null || properties.raft().trustedNetwork();
        if (!loopback.isLoopback(self.host()) && !secured) {
            throw new InvalidConfigurationException(
                    ADDRESS,
                    "'" + self.host() + ":" + self.port()
                            + "' can be reached from other machines, and anyone who can connect to the Raft port can"
                            + " write decisions",
                    "Give the nodes certificates and name their bundle with concordat.raft.ssl-bundle; or"
                            + " make sure that only members of the cluster can reach the port and set"
                            + " concordat.raft.trusted-network=true; or use a loopback address");
        }
        return initialMembers;
    }

    /** Configures a single-node cluster. No other node connects to its port, so any free one works. */
    private InitialMembers singleNode() {
        String node = properties.nodeId() == null
                ? DEFAULT_NODE_ID
                : SettingsReader.requireValidName(NODE, properties.nodeId());
        String address = properties.raft().address();
        RaftOptions.Member self = address == null
                ? new RaftOptions.Member(node, InetAddress.getLoopbackAddress().getHostAddress(), freePort())
                : member(ADDRESS, node, address);
        return new InitialMembers(node, List.of(self), false);
    }

    static List<RaftOptions.Member> parse(List<String> list) {
        return list.stream()
                .flatMap(SEPARATOR::splitAsStream)
                .filter(entry -> !entry.isEmpty())
                .map(RaftMembers::entry)
                .toList();
    }

    private InitialMembers multiNode(List<String> list) {
        List<RaftOptions.Member> members = parse(list);
        if (members.isEmpty()) {
            throw new InvalidConfigurationException(
                    MEMBERS, "it is empty", "List all voters, or leave it out for a cluster of one");
        }
        if (members.stream().map(RaftOptions.Member::node).distinct().count() != members.size()) {
            throw new InvalidConfigurationException(MEMBERS, "a node is listed twice", "Name every node once");
        }
        Map<String, RaftOptions.Member> byAddress = new HashMap<>();
        for (RaftOptions.Member member : members) {
            RaftOptions.Member other = byAddress.put(member.host() + ":" + member.port(), member);
            if (other != null) {
                throw new InvalidConfigurationException(
                        MEMBERS,
                        other.node() + " and " + member.node() + " stand at one address, " + member.host() + ":"
                                + member.port(),
                        "Give every node an address of its own");
            }
        }
        String node = properties.nodeId();
        if (node == null) {
            throw new InvalidConfigurationException(
                    NODE, "it is not set, but " + MEMBERS + " names " + names(members), "Set it to one of them");
        }
        if (properties.raft().address() != null
                && members.stream().noneMatch(member -> member.node().equals(node))) {
            return joining(
                    SettingsReader.requireValidName(NODE, node),
                    properties.raft().address());
        }
        RaftOptions.Member self = self(node, members);
        String address = properties.raft().address();
        if (address != null && !member(ADDRESS, node, address).equals(self)) {
            throw new InvalidConfigurationException(
                    ADDRESS,
                    "'" + address + "' differs from the address in " + MEMBERS + " for " + node + " (" + self.host()
                            + ":" + self.port() + ")",
                    "Make both the same, or leave " + ADDRESS + " out");
        }
        return new InitialMembers(node, members, false);
    }

    /** Configures a joining node. It needs no member list, because it receives one from the leader that adds it. */
    private static InitialMembers joining(String node, String address) {
        return new InitialMembers(node, List.of(member(ADDRESS, node, address)), true);
    }

    private static RaftOptions.Member self(String node, List<RaftOptions.Member> members) {
        return members.stream()
                .filter(member -> member.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new InvalidConfigurationException(
                        NODE,
                        "'" + node + "' is not among " + names(members) + " of " + MEMBERS,
                        "Set it to one of them, or, for a node that is to be added to the running cluster, set "
                                + ADDRESS));
    }

    private static String names(List<RaftOptions.Member> members) {
        return members.stream().map(RaftOptions.Member::node).collect(Collectors.joining(", "));
    }

    private static RaftOptions.Member entry(String entry) {
        int equals = entry.indexOf('=');
        if (equals < 1) {
            throw new InvalidConfigurationException(
                    MEMBERS,
                    "'" + entry + "' is not of the form name=host:port",
                    "Write n1=10.0.0.1:8801,n2=10.0.0.2:8801");
        }
        return member(
                MEMBERS,
                SettingsReader.requireValidName(
                        MEMBERS, entry.substring(0, equals).strip()),
                entry.substring(equals + 1).strip());
    }

    private static RaftOptions.Member member(String property, String node, String address) {
        Matcher parts = HOST_AND_PORT.matcher(address);
        int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
        if (port < 1 || port > MAX_PORT) {
            throw new InvalidConfigurationException(
                    property, "'" + address + "' is not of the form host:port", "Write for example 127.0.0.1:8801");
        }
        return new RaftOptions.Member(node, parts.group(1), port);
    }

    private static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new InvalidConfigurationException(
                    ADDRESS, "no free port was found: " + e.getMessage(), "Set it to host:port");
        }
    }
}
