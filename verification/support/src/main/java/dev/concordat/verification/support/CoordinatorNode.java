package dev.concordat.verification.support;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ports, data directory and settings of a coordinator node. They are independent of the jar, so a test can start
 * the same node with another {@link CoordinatorLauncher}, as an upgrade does.
 *
 * @param name the process's name, and in a cluster the node id
 * @param url the base URL, by default on a free loopback port
 * @param raftAddress {@code host:port}
 * @param arguments the application arguments
 */
public record CoordinatorNode(String name, URI url, String raftAddress, List<String> arguments) {

    private static final String LOOPBACK = "127.0.0.1";

    public CoordinatorNode {
        arguments = List.copyOf(arguments);
    }

    /** Returns the only node of a cluster. It has the default node id. */
    public static CoordinatorNode single(String name, Path dataDir) {
        return at(name, freeUrl(), freeAddress(LOOPBACK), dataDir);
    }

    /** Returns a single node with the given addresses. {@link #withMembers} makes it part of a cluster. */
    public static CoordinatorNode at(String name, URI url, String raftAddress, Path dataDir) {
        return create(name, url, raftAddress, dataDir).with("--concordat.raft.address=" + raftAddress);
    }

    /** Returns the members of a cluster. Each has a data directory of its name below {@code data}. */
    public static List<CoordinatorNode> cluster(List<String> names, Path data) {
        return cluster(names, data, name -> LOOPBACK);
    }

    /** Returns the members of a cluster, whose Raft addresses have the given host for each name. */
    public static List<CoordinatorNode> cluster(List<String> names, Path data, UnaryOperator<String> raftHosts) {
        List<CoordinatorNode> nodes = names.stream()
                .map(name -> create(name, freeUrl(), freeAddress(raftHosts.apply(name)), data.resolve(name)))
                .toList();
        return nodes.stream().map(node -> node.withMembers(nodes)).toList();
    }

    /** Returns a node that waits to be added to the cluster with these initial members. */
    public static CoordinatorNode spare(String name, Path dataDir, List<CoordinatorNode> members) {
        return single(name, dataDir).withMembers(members);
    }

    /** Returns this node with further arguments, such as {@code --concordat.cluster-id=b}. */
    public CoordinatorNode with(String... more) {
        return with(List.of(more));
    }

    public CoordinatorNode with(List<String> more) {
        return new CoordinatorNode(
                name,
                url,
                raftAddress,
                Stream.concat(arguments.stream(), more.stream()).toList());
    }

    /** Returns this node with {@code concordat.url} set to its URL. */
    public CoordinatorNode withOwnUrl() {
        return with("--concordat.url=" + url);
    }

    /** Returns this node with HTTPS, for which it uses the named SSL bundle. */
    public CoordinatorNode withHttps(String bundle) {
        return new CoordinatorNode(name, URI.create("https://" + url.getAuthority()), raftAddress, arguments)
                .with("--server.ssl.bundle=" + bundle);
    }

    public int raftPort() {
        return Integer.parseInt(raftAddress.substring(raftAddress.lastIndexOf(':') + 1));
    }

    /** Returns this node with its name as the node id, and with the cluster's initial members. */
    public CoordinatorNode withMembers(List<CoordinatorNode> members) {
        String list = members.stream()
                .map(member -> member.name + "=" + member.raftAddress)
                .collect(Collectors.joining(","));
        return with("--concordat.node-id=" + name, "--concordat.raft.members=" + list);
    }

    private static CoordinatorNode create(String name, URI url, String raftAddress, Path dataDir) {
        return new CoordinatorNode(
                name, url, raftAddress, List.of("--server.port=" + url.getPort(), "--concordat.data-dir=" + dataDir));
    }

    private static URI freeUrl() {
        return URI.create("http://" + freeAddress(LOOPBACK));
    }

    private static String freeAddress(String host) {
        return host + ":" + Ports.free();
    }
}
