package dev.concordat.coordinator.config;

import dev.concordat.coordinator.log.raft.RaftOptions;
import dev.concordat.coordinator.log.raft.RatisLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.springframework.boot.web.server.PortInUseException;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;

/**
 * Checks that the node can bind its ports before {@link RatisLog} is opened, so that a node that cannot start does not
 * join an election.
 */
final class PortCheck {

    private PortCheck() {}

    /**
     * Checks the Raft address.
     *
     * @throws InvalidConfigurationException if it cannot be bound
     */
    static void check(RaftOptions.Member self) {
        LocalDnsWait.system().await(self.host());
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(self.host(), self.port()));
        } catch (IOException e) {
            throw new InvalidConfigurationException(
                    "concordat.raft.address",
                    "nothing can listen on " + self.host() + ":" + self.port() + " (" + e.getMessage() + ")",
                    "Stop the process that uses the port, or choose an address of this machine and a free"
                            + " port, in concordat.raft.members of every node too");
        }
    }

    /**
     * Checks the API port. The web server reports any other binding failure itself.
     *
     * @throws PortInUseException if the port is in use
     */
    static void check(ServerProperties server) {
        Integer port = server.getPort();
        if (port == null || port <= 0) {
            return;
        }
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(server.getAddress(), port));
        } catch (IOException e) {
            PortInUseException.throwIfPortBindingException(e, () -> port);
        }
    }
}
