package dev.concordat.coordinator.process;

import dev.concordat.verification.support.TcpRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The network between the nodes of a test cluster. Each node has a hosts file in which the other nodes' names lead to
 * a loopback address of its own, where relays listen. So both ends of every connection are known.
 */
final class RaftNetwork implements AutoCloseable {

    private static final int NONE = -1;

    private final List<Integer> raftPorts;
    private final Path directory;
    private final List<TcpRelay> relays = new ArrayList<>();
    private final AtomicInteger connections = new AtomicInteger();
    private int isolated = NONE;

    RaftNetwork(List<Integer> raftPorts, Path directory) throws IOException {
        this.raftPorts = List.copyOf(raftPorts);
        this.directory = directory;
        for (int from = 0; from < raftPorts.size(); from++) {
            StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
            for (int to = 0; to < raftPorts.size(); to++) {
                hosts.append(from == to ? "127.0.0.1" : listen(from, to))
                        .append(' ')
                        .append(hostOf(to))
                        .append('\n');
            }
            Files.writeString(hostsFile(from), hosts);
        }
    }

    static String hostOf(int node) {
        return "n" + (node + 1) + ".test";
    }

    Path hostsFile(int node) {
        return directory.resolve("hosts" + node);
    }

    /** Starts the relay for one direction, and returns its address. */
    private String listen(int from, int to) {
        String address = "127.0.0." + (from + 2);
        int port = raftPorts.get(to);
        relays.add(new TcpRelay(new InetSocketAddress(address, port), () -> TcpRelay.loopback(port), connection -> {
            connections.incrementAndGet();
            return new TcpRelay.Hook() {
                @Override
                public boolean onRequest(byte[] chunk) throws InterruptedException {
                    awaitConnected(from, to);
                    return true;
                }

                @Override
                public boolean onResponse(byte[] chunk) throws InterruptedException {
                    awaitConnected(from, to);
                    return true;
                }
            };
        }));
        return address;
    }

    /** Holds back all bytes from and to the node until {@link #heal}. Its connections stay open. */
    synchronized void isolate(int node) {
        isolated = node;
        notifyAll();
    }

    void heal() {
        isolate(NONE);
    }

    /** Returns how many connections were relayed so far. */
    int connections() {
        return connections.get();
    }

    private synchronized void awaitConnected(int one, int other) throws InterruptedException {
        while (isolated == one || isolated == other) {
            wait();
        }
    }

    @Override
    public void close() {
        heal();
        relays.forEach(TcpRelay::stopListening);
    }
}
