package dev.concordat.verification.benchmark.failover;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Gives each node a host name and a loopback address of its own, in a hosts file that stands in for DNS. Needs Linux. */
final class NodeAddresses implements Closeable {

    /** More connections than a backlog of one holds. */
    private static final int BACKLOG_FILLERS = 3;

    private final Path file;
    private final Map<String, String> addresses = new TreeMap<>();
    private final List<Closeable> sockets = new ArrayList<>();
    private int lastOctet = 1;

    NodeAddresses(Path file) {
        this.file = file;
    }

    static String hostOf(String node) {
        return node + ".test";
    }

    /** Returns the command prefix that makes a JVM use these names. */
    List<String> prefix() {
        return List.of("env", "JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=" + file);
    }

    String addressOf(String node) {
        return Objects.requireNonNull(addresses.get(node));
    }

    /** Gives the node an address that no node has had. */
    void assign(String node) throws IOException {
        addresses.put(node, "127.0.0." + ++lastOctet);
        StringBuilder hosts = new StringBuilder(
                "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName() + "\n");
        addresses.forEach((name, address) -> hosts.append(address + " " + hostOf(name) + "\n"));
        Files.move(Files.writeString(file.resolveSibling("hosts.new"), hosts), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Makes connection attempts hang, like those to a deleted pod: Linux ignores them while the backlog is full. */
    void abandon(String node, int port) throws IOException {
        InetSocketAddress address = new InetSocketAddress(addressOf(node), port);
        sockets.add(new ServerSocket(port, 1, address.getAddress()));
        for (int i = 0; i < BACKLOG_FILLERS; i++) {
            SocketChannel filler = SocketChannel.open();
            sockets.add(filler);
            filler.configureBlocking(false);
            filler.connect(address);
        }
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
