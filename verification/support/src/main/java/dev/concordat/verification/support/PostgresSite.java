package dev.concordat.verification.support;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The address and directories of a PostgreSQL server.
 *
 * @param prefix wrapper programs that exec the server's commands, such as {@code env}
 * @param address the listen address
 * @param port the listen port
 * @param directory the directory for the data, which must not exist yet; null for a temporary directory
 * @param log the log file, for a server whose data disk may be full; null to log next to the data
 * @param clients the network that is trusted without a password check, in addition to this machine; null for none
 */
public record PostgresSite(
        List<String> prefix,
        String address,
        int port,
        @Nullable Path directory,
        @Nullable Path log,
        @Nullable String clients) {

    public PostgresSite {
        prefix = List.copyOf(prefix);
    }

    /** Returns a site on the loopback address. */
    public static PostgresSite local(int port) {
        return new PostgresSite(List.of(), "127.0.0.1", port, null, null, null);
    }

    String hostAndPort() {
        return address + ":" + port;
    }
}
