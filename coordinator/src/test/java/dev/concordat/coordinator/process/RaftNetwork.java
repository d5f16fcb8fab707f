package dev.concordat.coordinator.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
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
    private final List<ServerSocket> relays = new ArrayList<>();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile int isolated = NONE;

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
    private String listen(int from, int to) throws IOException {
        String address = "127.0.0." + (from + 2);
        ServerSocket relay = new ServerSocket(raftPorts.get(to), 50, InetAddress.getByName(address));
        relays.add(relay);
        Thread.startVirtualThread(() -> accept(relay, from, to));
        return address;
    }

    /** Holds back all bytes from and to the node until {@link #heal}. Its connections stay open. */
    void isolate(int node) {
        isolated = node;
    }

    void heal() {
        isolated = NONE;
    }

    /** Returns how many connections were relayed so far. */
    int connections() {
        return connections.get();
    }

    private void accept(ServerSocket relay, int from, int to) {
        while (!relay.isClosed()) {
            try {
                Socket caller = relay.accept();
                Thread.startVirtualThread(() -> relay(caller, from, to));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void relay(Socket caller, int from, int to) {
        try (caller) {
            Socket callee = new Socket(InetAddress.getLoopbackAddress(), raftPorts.get(to));
            connections.incrementAndGet();
            Thread.startVirtualThread(() -> copy(callee, caller, from, to));
            copy(caller, callee, from, to);
        } catch (IOException targetDown) {
            // The caller sees a closed connection and retries.
        }
    }

    private void copy(Socket source, Socket sink, int one, int other) {
        byte[] buffer = new byte[16_384];
        try (source;
                sink) {
            sink.setTcpNoDelay(true);
            for (int n = source.getInputStream().read(buffer);
                    n >= 0;
                    n = source.getInputStream().read(buffer)) {
                while (isolated == one || isolated == other) {
                    Thread.sleep(20);
                }
                sink.getOutputStream().write(buffer, 0, n);
            }
        } catch (IOException | InterruptedException closed) {
            // Closed by either end.
        }
    }

    @Override
    public void close() {
        heal();
        for (ServerSocket relay : relays) {
            try {
                relay.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
