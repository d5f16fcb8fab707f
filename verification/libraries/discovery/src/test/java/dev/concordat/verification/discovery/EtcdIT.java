package dev.concordat.verification.discovery;

import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.internal.discovery.RegistryHttp;
import dev.concordat.verification.support.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.condition.EnabledIf;

/** Runs against etcd, read by the starter's {@code DiscoveryClient}. {@code -Ddiscovery.etcd} names another binary. */
@EnabledIf(value = "isAvailable", disabledReason = "etcd is not on the PATH")
class EtcdIT extends RegistryContract {

    private static final String BINARY = System.getProperty("discovery.etcd", "etcd");

    static boolean isAvailable() {
        return "required".equals(System.getenv("CI_ETCD"))
                || Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(directory ->
                                Files.isExecutable(Path.of(directory).resolve(BINARY)));
    }

    @Override
    Registry registry(Workspace workspace) {
        return new Server(workspace);
    }

    private static final class Server implements Registry {

        private final Workspace workspace;
        private final String url = "https://127.0.0.1:" + Ports.free();
        private final String deadMember = "https://127.0.0.1:" + Ports.free();
        private final String peer = "http://127.0.0.1:" + Ports.free();
        private @Nullable Process process;

        Server(Workspace workspace) {
            this.workspace = workspace;
        }

        @Override
        public void start() throws IOException, InterruptedException {
            process = workspace.run(
                    "etcd",
                    BINARY,
                    "--data-dir=" + workspace.newDirectory(),
                    "--listen-client-urls=" + url,
                    "--advertise-client-urls=" + url,
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer,
                    "--initial-cluster=default=" + peer,
                    "--cert-file=" + workspace.file("server.crt"),
                    "--key-file=" + workspace.file("server.key"),
                    "--trusted-ca-file=" + workspace.file("ca.pem"));
            var context = workspace.clientContext();
            RegistryHttp http = new RegistryHttp(List.of(url), () -> context);
            await().atMost(Workspace.LIMIT)
                    .ignoreExceptions()
                    .until(() -> !http.send("POST", "/v3/auth/user/list", Map.of(), Map.of())
                            .isEmpty());
            http.send("POST", "/v3/auth/user/add", Map.of(), Map.of("name", "root", "password", PASSWORD));
            http.send("POST", "/v3/auth/role/add", Map.of(), Map.of("name", "root"));
            http.send("POST", "/v3/auth/user/grant", Map.of(), Map.of("user", "root", "role", "root"));
            http.send("POST", "/v3/auth/enable", Map.of(), Map.of());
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
                    "etcd",
                    "concordat.discovery.endpoints",
                    deadMember + "," + url,
                    "concordat.discovery.username",
                    "root",
                    "concordat.discovery.password",
                    PASSWORD,
                    "concordat.discovery.ssl-bundle",
                    Workspace.BUNDLE);
        }

        @Override
        public Map<String, String> serviceSettings() {
            return coordinatorSettings();
        }
    }
}
