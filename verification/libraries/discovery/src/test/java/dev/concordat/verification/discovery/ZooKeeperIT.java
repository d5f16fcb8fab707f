package dev.concordat.verification.discovery;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.KeeperException;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;

/** Runs against Curator's test server, read by Spring Cloud Zookeeper. */
class ZooKeeperIT extends RegistryContract {

    @Override
    Registry registry(Workspace workspace) {
        return new Server(workspace);
    }

    @Override
    void verifyRegistration(ApplicationContext service) {
        CuratorFramework anonymous = service.getBean(CuratorFramework.class);
        assertThatThrownBy(() -> anonymous.create().forPath("/services/concordat/other"))
                .isInstanceOf(KeeperException.NoAuthException.class);
    }

    /** Returns the settings of a server whose port serves TLS to the coordinators, and plain connections to other clients. */
    static Map<String, Object> tlsSettings(String keyStore, String trustStore) {
        return Map.of(
                "clientPortAddress",
                "127.0.0.1",
                "admin.enableServer",
                "false",
                "serverCnxnFactory",
                "org.apache.zookeeper.server.NettyServerCnxnFactory",
                "authProvider.x509",
                "org.apache.zookeeper.server.auth.X509AuthenticationProvider",
                "client.portUnification",
                "true",
                "ssl.keyStore.location",
                keyStore,
                "ssl.trustStore.location",
                trustStore);
    }

    private static final class Server implements Registry {

        private final Workspace workspace;
        private final int port = Ports.free();
        private @Nullable TestingServer server;
        private boolean restarted;

        Server(Workspace workspace) {
            this.workspace = workspace;
        }

        @Override
        public void start() throws Exception {
            Map<String, Object> settings = tlsSettings(workspace.file("server.pem"), workspace.file("ca.pem"));
            server = new TestingServer(
                    new InstanceSpec(workspace.newDirectory().toFile(), port, -1, -1, true, -1, -1, -1, settings),
                    true);
            if (!restarted) {
                createOpenParent();
            }
            restarted = true;
        }

        /** Leaves what a cluster without a user would have left. */
        private void createOpenParent() throws Exception {
            try (CuratorFramework client =
                    CuratorFrameworkFactory.newClient("127.0.0.1:" + port, new RetryOneTime(100))) {
                client.start();
                client.create().creatingParentsIfNeeded().forPath("/services/concordat");
            }
        }

        @Override
        public void stop() throws IOException {
            if (server != null) {
                server.close();
                server = null;
            }
        }

        @Override
        public Map<String, String> coordinatorSettings() {
            return Map.of(
                    "concordat.discovery.type",
                    "zookeeper",
                    "concordat.discovery.endpoints",
                    "127.0.0.1:" + port,
                    "concordat.discovery.username",
                    "concordat",
                    "concordat.discovery.password",
                    PASSWORD,
                    "concordat.discovery.ssl-bundle",
                    Workspace.BUNDLE);
        }

        @Override
        public Map<String, String> serviceSettings() {
            return Map.of(
                    "spring.cloud.zookeeper.enabled",
                    "true",
                    "spring.cloud.zookeeper.connect-string",
                    "127.0.0.1:" + port);
        }
    }
}
