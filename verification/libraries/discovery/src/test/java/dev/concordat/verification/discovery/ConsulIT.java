package dev.concordat.verification.discovery;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs against a Consul agent, read by Spring Cloud Consul. {@code -Ddiscovery.consul} names the binary. */
@EnabledIfSystemProperty(named = "discovery.consul", matches = ".+", disabledReason = "needs -Ddiscovery.consul=consul")
class ConsulIT extends RegistryContract {

    @Override
    Registry registry(Workspace workspace) {
        return new Server(workspace);
    }

    private static final class Server implements Registry {

        private final Workspace workspace;
        private final int http = Ports.free();
        private final int https = Ports.free();
        private @Nullable Process process;

        Server(Workspace workspace) {
            this.workspace = workspace;
        }

        @Override
        public void start() throws IOException {
            String configuration = """
                    disable_update_check = true
                    ports { http = %d, https = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1, grpc = -1 }
                    acl { enabled = true, default_policy = "deny", tokens { master = "%5$s", agent = "%5$s" } }
                    verify_incoming_https = true
                    ca_file = "%6$s"
                    cert_file = "%7$s"
                    key_file = "%8$s"
                    """.formatted(
                            http,
                            https,
                            Ports.free(),
                            gossipPort(),
                            PASSWORD,
                            workspace.file("ca.pem"),
                            workspace.file("server.crt"),
                            workspace.file("server.key"));
            process = workspace.run(
                    "consul",
                    System.getProperty("discovery.consul"),
                    "agent",
                    "-dev",
                    "-bind=127.0.0.1",
                    "-hcl",
                    configuration);
            await().atMost(Workspace.LIMIT).until(() -> !Ports.isFree(http));
        }

        /** Gossip also uses UDP, where {@link Ports} holds its reservations. */
        private static int gossipPort() throws IOException {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            }
        }

        @Override
        public void stop() throws InterruptedException {
            if (process != null) {
                process.destroyForcibly().waitFor();
            }
        }

        @Override
        public Map<String, String> coordinatorSettings() {
            return Map.of(
                    "concordat.discovery.type",
                    "consul",
                    "concordat.discovery.endpoints",
                    "https://127.0.0.1:" + https,
                    "concordat.discovery.token",
                    PASSWORD,
                    "concordat.discovery.ssl-bundle",
                    Workspace.BUNDLE);
        }

        @Override
        public Map<String, String> serviceSettings() {
            return Map.of(
                    "spring.cloud.consul.enabled", "true",
                    "spring.cloud.consul.host", "127.0.0.1",
                    "spring.cloud.consul.port", String.valueOf(http),
                    "spring.cloud.consul.discovery.acl-token", PASSWORD,
                    "spring.cloud.consul.discovery.query-passing", "true");
        }
    }
}
