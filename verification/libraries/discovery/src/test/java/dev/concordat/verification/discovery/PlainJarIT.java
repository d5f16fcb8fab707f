package dev.concordat.verification.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.PostgresServer;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.TestCa;
import dev.concordat.verification.support.TlsIdentity;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the flat jar with the libraries that find classes and resources by name, whose files the build merges. */
@Tag("slow")
class PlainJarIT {

    private final TestCa ca = TestCa.named("plain");

    @TempDir
    private Path directory;

    @Test
    void runsWithTlsHistoryAndZooKeeper() throws Exception {
        ca.issue("n1", "n1").write(directory, "n1");
        Files.writeString(directory.resolve("ca.pem"), ca.pem());
        InstanceSpec loopback =
                new InstanceSpec(null, Ports.free(), -1, -1, true, -1, -1, -1, zooKeeperSettings(), "127.0.0.1");
        Http http = new Http(Workspace.LIMIT, TlsIdentity.anonymousSslContext(ca));
        try (TestingServer zooKeeper = new TestingServer(loopback, true);
                CuratorFramework registry =
                        CuratorFrameworkFactory.newClient(zooKeeper.getConnectString(), new RetryOneTime(100));
                HttpClient connections = http.client();
                ProcessReaper reaper = ProcessReaper.start(Files.createDirectory(directory.resolve("node")))) {
            registry.start();
            JavaProcess node = CoordinatorLauncher.small(CoordinatorLauncher.builtJar())
                    .start(node(zooKeeper.getConnectString()), Workspace.log("plain-jar"), reaper);
            URI url = node.url();
            ConditionFactory wait =
                    await().atMost(Workspace.LIMIT).ignoreExceptions().failFast(() -> !node.isAlive());
            // An earlier id would be older than the node's log.
            wait.until(
                    () -> http.get(url.resolve("/actuator/health/readiness")),
                    response -> response.statusCode() == 200);
            TransactionId id = TransactionId.of(System.currentTimeMillis(), new byte[TransactionId.RANDOM_BYTES]);

            wait.until(
                    () -> http.sendJson("POST", url.resolve("/v1/transactions/" + id + "/abort"), "{}"),
                    response -> response.statusCode() == 200);
            for (String path : List.of("/v1/history/" + id, "/v3/api-docs", "/actuator/prometheus")) {
                wait.until(() -> http.get(url.resolve(path)), response -> response.statusCode() == 200);
            }
            wait.untilAsserted(() -> assertThat(registry.getChildren().forPath("/services/concordat"))
                    .hasSize(1));
            node.stop();

            assertThat(node.log()).content().doesNotContain("ClassNotFound", "NoClassDefFound", "LinkageError");
        }
    }

    private Map<String, Object> zooKeeperSettings() throws IOException {
        Path identity = Files.writeString(
                directory.resolve("server.pem"),
                Files.readString(directory.resolve("n1.key")) + Files.readString(directory.resolve("n1.crt")));
        return ZooKeeperIT.tlsSettings(
                identity.toString(), directory.resolve("ca.pem").toString());
    }

    private CoordinatorNode node(String zooKeeper) {
        Database history = PostgresServer.shared().createDatabase();
        return CoordinatorNode.single("plain-jar", directory.resolve("node/data"))
                .withHttps("node")
                .with(
                        "--spring.ssl.bundle.pem.node.keystore.certificate=" + directory.resolve("n1.crt"),
                        "--spring.ssl.bundle.pem.node.keystore.private-key=" + directory.resolve("n1.key"),
                        "--spring.ssl.bundle.pem.node.truststore.certificate=" + directory.resolve("ca.pem"),
                        "--concordat.node-id=n1",
                        "--concordat.raft.ssl-bundle=node",
                        "--concordat.history.url=" + history.url(),
                        "--concordat.history.username=" + history.user(),
                        "--concordat.history.password=" + history.password(),
                        "--concordat.discovery.type=zookeeper",
                        "--concordat.discovery.ssl-bundle=node",
                        "--concordat.discovery.endpoints=" + zooKeeper);
    }
}
