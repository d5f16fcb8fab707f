package dev.concordat.verification.site;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Stream;

/**
 * The hosts of a {@link Deployment}: the names of {@code src/main/resources/hosts}, each with a loopback address of its own.
 * All of them are 127.0.0.1 if this JVM was started without that file, or the system lacks the addresses, as macOS does.
 */
public enum Host {
    SHOP("shop.test"),
    STOCK("stock.test"),
    SECOND_STOCK("stock-2.test"),
    GATEWAY("gateway.test");

    private static final String HOSTS_FILE = "jdk.net.hosts.file";

    private static final boolean AVAILABLE = Deployment.check(
            System.getProperty(HOSTS_FILE) != null && Stream.of(values()).allMatch(Host::canBind),
            "All services use 127.0.0.1. Separate hosts need -D" + HOSTS_FILE + "=../apps/src/main/resources/hosts and"
                    + " the addresses in that file (macOS: sudo ifconfig lo0 alias 127.0.0.2, and so on).");

    private final String hostName;

    Host(String hostName) {
        this.hostName = hostName;
    }

    /** The name to listen on and to call. */
    public String hostName() {
        return AVAILABLE ? hostName : "127.0.0.1";
    }

    /** The options with which another JVM resolves names as this one does. */
    public static List<String> jvmOptions() {
        String file = System.getProperty(HOSTS_FILE);
        return file == null ? List.of() : List.of("-D" + HOSTS_FILE + "=" + file);
    }

    private boolean canBind() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(hostName))) {
            return socket.getInetAddress().isLoopbackAddress();
        } catch (IOException e) {
            return false;
        }
    }
}
