package dev.concordat.verification.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.internal.discovery.Etcd;
import dev.concordat.protocol.internal.discovery.RegistryHttp;
import dev.concordat.protocol.internal.discovery.ServiceEntry;
import dev.concordat.verification.support.Ports;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Tests a client that has its user before etcd requires one. */
@Tag("slow")
@EnabledIf(
        value = "dev.concordat.verification.discovery.EtcdIT#isAvailable",
        disabledReason = "etcd is not on the PATH")
class EtcdAuthenticationIT {

    @Test
    void worksBeforeAndAfterAuthenticationIsEnabled() throws Exception {
        String url = "http://127.0.0.1:" + Ports.free();
        String peer = "http://127.0.0.1:" + Ports.free();
        try (Workspace workspace = new Workspace()) {
            Process server = workspace.run(
                    "etcd-open",
                    System.getProperty("discovery.etcd", "etcd"),
                    "--data-dir=" + workspace.newDirectory(),
                    "--listen-client-urls=" + url,
                    "--advertise-client-urls=" + url,
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer,
                    "--initial-cluster=default=" + peer);
            RegistryHttp http = new RegistryHttp(List.of(url), null);
            await().atMost(Workspace.LIMIT)
                    .ignoreExceptions()
                    .until(() -> new Etcd(http, null, () -> null).services().isEmpty());
            assertThat(server.isAlive()).isTrue();
            Etcd etcd = new Etcd(http, "root", () -> Registry.PASSWORD);
            ServiceEntry entry = new ServiceEntry("n1", URI.create("http://127.0.0.1:8700"), Map.of());

            etcd.ensure("concordat", entry, etcd.grant(Duration.ofHours(1)));
            http.send("POST", "/v3/auth/user/add", Map.of(), Map.of("name", "root", "password", Registry.PASSWORD));
            http.send("POST", "/v3/auth/role/add", Map.of(), Map.of("name", "root"));
            http.send("POST", "/v3/auth/user/grant", Map.of(), Map.of("user", "root", "role", "root"));
            http.send("POST", "/v3/auth/enable", Map.of(), Map.of());

            // Checking a password is slow, and can exceed the client's timeout on a busy machine.
            await().atMost(Workspace.LIMIT).ignoreExceptions().untilAsserted(() -> {
                assertThat(etcd.entries("concordat")).containsExactly(entry);
                assertThatThrownBy(() -> new Etcd(http, "root", () -> "wrong").services())
                        .hasMessageContaining("authenticate returned 400");
            });
        }
    }
}
