package dev.concordat.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.Credentials;
import dev.concordat.coordinator.security.Role;
import dev.concordat.protocol.internal.settings.SettingValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

class SettingsReaderTest {

    private static final String MEMBERS = "n1=127.0.0.1:8801,n2=127.0.0.1:8802,n3=127.0.0.1:8803";

    private static NodeSettings read(Map<String, String> properties) {
        StandardEnvironment environment = new StandardEnvironment();
        // System properties of the test process, such as concordat.seeds, are not node settings.
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        environment.getPropertySources().addFirst(new MapPropertySource("test", new HashMap<>(properties)));
        new KnownProperties().check(environment);
        ConcordatProperties limit = Binder.get(environment, new SettingValues(BindHandler.DEFAULT, environment))
                .bindOrCreate("concordat", ConcordatProperties.class);
        Loopback loopback = host -> host.startsWith("127.") || host.equals("localhost");
        return new SettingsReader(limit, loopback)
                .read(
                        properties.getOrDefault("server.address", "127.0.0.1"),
                        properties.containsKey("server.ssl.client-auth"));
    }

    @Test
    void defaultsToASingleNodeCluster() {
        NodeSettings settings = read(Map.of());
        assertThat(settings.node()).isEqualTo("n1");
        assertThat(settings.members()).hasSize(1);
        assertThat(settings.policy().maxLifetime()).isEqualTo(Duration.ofHours(1));
        assertThat(settings.dataDir()).isAbsolute().endsWithRaw(Path.of("concordat-data"));
        assertThat(settings.accessRules().authenticate(Credentials.of(null, null, "127.0.0.1")))
                .isNotNull();
    }

    @Test
    void retentionFollowsTheLifetime() {
        assertThat(read(Map.of("concordat.max-lifetime", "PT3H")).policy().outcomeRetention())
                .isEqualTo(Duration.ofHours(3));
    }

    @Test
    void membersAreReadInTheirOrder() {
        NodeSettings settings = read(Map.of("concordat.node-id", "n2", "concordat.raft.members", MEMBERS));
        assertThat(settings.node()).isEqualTo("n2");
        assertThat(settings.members()).extracting("port").containsExactly(8801, 8802, 8803);
    }

    @Test
    void readsMembersFromAList() {
        NodeSettings settings = read(Map.of(
                "concordat.node-id", "n2",
                "concordat.raft.members[0]", "n1=127.0.0.1:8801",
                "concordat.raft.members[1]", "n2 = 127.0.0.1:8802 "));

        assertThat(settings.members()).extracting("port").containsExactly(8801, 8802);
    }

    @ParameterizedTest
    @ValueSource(strings = {", ", ",\n", " ", "\n"})
    void readsMembersWithAnySeparatorAndATrailingOne(String separator) {
        String members = (MEMBERS + ",").replace(",", separator);

        assertThat(read(Map.of("concordat.node-id", "n2", "concordat.raft.members", members))
                        .members())
                .extracting("port")
                .containsExactly(8801, 8802, 8803);
    }

    @Test
    void ignoresBlanksAroundValues() {
        NodeSettings settings =
                read(Map.of("concordat.security.token", "a-secret-long-enough ", "concordat.max-lifetime", "2h "));

        assertThat(settings.policy().maxLifetime()).isEqualTo(Duration.ofHours(2));
        assertThat(settings.accessRules().authenticate(new Credentials("a-secret-long-enough", null, "127.0.0.1")))
                .isNotNull();
    }

    @Test
    void expandsTheHomeDirectory() {
        assertThat(read(Map.of("concordat.data-dir", "~/x")).dataDir())
                .isEqualTo(Path.of(System.getProperty("user.home"), "x"));
    }

    @Test
    void keepsAnExistingDataDirectoryWithALiteralName(@TempDir Path directory) throws IOException {
        Path existing = Files.createDirectory(directory.resolve("${UNSET_VARIABLE}"));

        assertThat(read(Map.of("concordat.data-dir", existing.toString())).dataDir())
                .isEqualTo(existing);
    }

    @Test
    void stillAcceptsAPlausibleNumberOfMilliseconds() {
        assertThat(read(Map.of("concordat.max-lifetime", "600000")).policy().maxLifetime())
                .isEqualTo(Duration.ofMinutes(10));
    }

    @Test
    void tokenAllowsANonLoopbackApiAddress() {
        assertThat(read(Map.of("server.address", "0.0.0.0", "concordat.security.token", "a-secret-long-enough")))
                .isNotNull();
    }

    @Test
    void trustedNetworkAllowsANonLoopbackRaftAddress() {
        assertThat(read(Map.of("concordat.raft.address", "10.0.0.1:8801", "concordat.raft.trusted-network", "true")))
                .isNotNull();
    }

    @Test
    void certificatesAllowANonLoopbackRaftAddress() {
        assertThat(read(Map.of("concordat.raft.address", "10.0.0.1:8801", "concordat.raft.ssl-bundle", "members")))
                .isNotNull();
    }

    @Test
    void clientCertificatesAllowANonLoopbackApiAddress() {
        NodeSettings settings = read(Map.of(
                "server.address", "0.0.0.0",
                "server.ssl.client-auth", "want",
                "concordat.security.certificates.operators", "ann"));
        assertThat(settings.accessRules().authenticate(new Credentials(null, "ann", "10.0.0.1")))
                .matches(Caller::isOperator);
        assertThat(settings.accessRules().authenticate(new Credentials(null, null, "10.0.0.1")))
                .isNull();
    }

    @Test
    void namedTokensAllowANonLoopbackApiAddress(@TempDir Path directory) throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens"), "shop client token-of-shop-1234");
        assertThat(read(Map.of("server.address", "0.0.0.0", "concordat.security.token-file", tokens.toString()))
                        .accessRules()
                        .authenticate(new Credentials("token-of-shop-1234", null, "10.0.0.1")))
                .isEqualTo(Caller.named("shop", Set.of(Role.CLIENT)));
    }

    @Test
    void authorizationServerAllowsANonLoopbackApiAddress() {
        assertThat(read(jwt("server.address", "0.0.0.0")).accessRules().requiresAuthentication())
                .isTrue();
    }

    /** Returns complete JWT settings, with one setting added or replaced. */
    private static Map<String, String> jwt(String name, String value) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "concordat.security.jwt.issuer", "https://login.example",
                "concordat.security.jwt.jwk-set-uri", "https://login.example/keys",
                "concordat.security.jwt.audience", "concordat"));
        settings.put(name, value);
        return settings;
    }

    record Fault(String named, Map<String, String> properties) {}

    static List<Fault> faults() {
        return List.of(
                new Fault("Did you mean concordat.security.token-file", Map.of("concordat.security.token.file", "f")),
                new Fault("Did you mean concordat.data-dir", Map.of("concordat.data.dir", "d")),
                new Fault("Did you mean concordat.node-id", Map.of("concordant.node-id", "n1")),
                new Fault("Did you mean concordat.node-id", Map.of("spring.concordat.node-id", "n1")),
                new Fault("takes a list", Map.of("concordat.raft.members[0].n1", "127.0.0.1:8801")),
                new Fault(
                        "list is ignored", Map.of("concordat.raft.members", MEMBERS, "concordat.raft.members[0]", "x")),
                new Fault("members: it is empty", Map.of("concordat.raft.members", "")),
                new Fault("host:port", Map.of("concordat.raft.members", "n1=http://127.0.0.1:8801")),
                new Fault("Write 3600s for seconds", Map.of("concordat.max-lifetime", "3600")),
                new Fault("literal name", Map.of("concordat.data-dir", "$HOME/x")),
                new Fault("literal name", Map.of("concordat.data-dir", "~ann/x")),
                new Fault("concordat.node-idd", Map.of("concordat.node-idd", "n1")),
                new Fault("Did you mean concordat.max-lifetime", Map.of("concordat.max-lifetim", "PT1H")),
                new Fault("concordat.raft.member", Map.of("concordat.raft.member", MEMBERS)),
                new Fault("concordat.node-id", Map.of("concordat.node-id", "n 1")),
                new Fault("concordat.cluster-id", Map.of("concordat.cluster-id", "")),
                new Fault("concordat.data-dir", Map.of("concordat.data-dir", " ")),
                new Fault("concordat.node-id", Map.of("concordat.raft.members", MEMBERS)),
                new Fault("concordat.node-id", Map.of("concordat.raft.members", MEMBERS, "concordat.node-id", "n4")),
                new Fault("concordat.raft.members", Map.of("concordat.raft.members", "n1")),
                new Fault("concordat.raft.members", Map.of("concordat.raft.members", "n1=here,")),
                new Fault("concordat.raft.members", Map.of("concordat.raft.members", "n1=h:1,n1=h:2")),
                new Fault(
                        "n1 and n2 stand at one address",
                        Map.of("concordat.node-id", "n1", "concordat.raft.members", "n1=h:1,n2=h:1,n3=h:2")),
                new Fault("Did you mean server.port", Map.of("server.prot", "8800")),
                new Fault("Did you mean server.address", Map.of("server.adress", "127.0.0.1")),
                new Fault("Did you mean server.ssl.bundle", Map.of("server.ssl.bundel", "web")),
                new Fault(
                        "Did you mean spring.ssl.bundle.pem.web.keystore.certificate.",
                        Map.of("spring.ssl.bundle.pem.web.keystore.certficate", "web.crt")),
                new Fault(
                        "Did you mean spring.ssl.bundle.pem.members.truststore.certificate.",
                        Map.of("spring.ssl.bundel.pem.members.truststore.certificate", "members.crt")),
                new Fault(
                        "Did you mean spring.config.additional-location",
                        Map.of("spring.config.aditional-location", "members.yaml")),
                new Fault("concordat.raft.members", Map.of("concordat.raft.members", "n1=h:0")),
                new Fault("concordat.raft.address", Map.of("concordat.raft.address", "8801")),
                new Fault(
                        "concordat.raft.address",
                        Map.of(
                                "concordat.node-id", "n1",
                                "concordat.raft.members", MEMBERS,
                                "concordat.raft.address", "127.0.0.1:8802")),
                new Fault("concordat.raft.election-timeout", Map.of("concordat.raft.election-timeout", "PT0.01S")),
                new Fault("concordat.raft.election-timeout", Map.of("concordat.raft.election-timeout", "PT10S")),
                new Fault("concordat.raft.trusted-network", Map.of("concordat.raft.address", "10.0.0.1:8801")),
                new Fault("concordat.security.token", Map.of("server.address", "0.0.0.0")),
                new Fault("concordat.security.token", Map.of("concordat.security.token", "only-15-letters")),
                new Fault("server.ssl.client-auth", Map.of("concordat.security.certificates.operators", "ann")),
                new Fault(
                        "'Ann Lee'",
                        Map.of("server.ssl.client-auth", "want", "concordat.security.certificates.viewers", "Ann Lee")),
                new Fault(
                        "concordat.security.operator-token",
                        Map.of("concordat.security.operator-token", "a b c d e f")),
                new Fault("concordat.security.participant-token", Map.of("concordat.security.participant-token", "")),
                new Fault(
                        "concordat.security.participant-token-file",
                        Map.of("concordat.security.participant-token-file", "none/such")),
                new Fault(
                        "Leave one of them out",
                        Map.of(
                                "concordat.security.participant-token", "a-secret-long-enough",
                                "concordat.security.participant-token-file", "none/such")),
                new Fault("concordat.security.token-file", Map.of("server.address", "0.0.0.0")),
                new Fault("there is no such file", Map.of("concordat.security.token-file", "none/such")),
                new Fault("concordat.security.token-file", Map.of("concordat.security.token-file", "")),
                new Fault("concordat.security.rate-limit", Map.of("concordat.security.rate-limit", "-1")),
                new Fault("jwt.jwk-set-uri: it is not set", Map.of("concordat.security.jwt.issuer", "https://login")),
                new Fault("jwt.audience: it is not set", jwt("concordat.security.jwt.audience", " ")),
                new Fault("jwt.jwk-set-uri", jwt("concordat.security.jwt.jwk-set-uri", "http://login.example/keys")),
                new Fault("jwt.jwk-set-uri", jwt("concordat.security.jwt.jwk-set-uri", "the keys")),
                new Fault("jwt.roles.operator", jwt("concordat.security.jwt.roles.operator", "client")),
                new Fault("concordat.max-lifetime", Map.of("concordat.max-lifetime", "PT0S")),
                new Fault("concordat.max-lifetime", Map.of("concordat.max-lifetime", "P999D")),
                new Fault("concordat.await-limit", Map.of("concordat.await-limit", "PT2M")),
                new Fault("concordat.await-limit", Map.of("concordat.await-limit", "-PT1S")),
                new Fault("concordat.outcome-retention", Map.of("concordat.outcome-retention", "PT59M")),
                new Fault("concordat.url", Map.of("concordat.url", "localhost")),
                new Fault("concordat.url", Map.of("concordat.url", "http://a b")),
                new Fault("allowed-urls", Map.of("concordat.participants.allowed-urls", "http://user@host")));
    }

    @Test
    void acceptsOtherSpringProperties() {
        assertThat(read(Map.of(
                        "server.port", "0",
                        "server.ssl.bundle", "x",
                        "spring.main.banner-mode", "off",
                        "spring.ssl.bundle.pem.x.keystore.certificate", "x.crt",
                        "spring.ssl.bundle.jks.x.keystore.location", "x.p12",
                        "spring.ssl.bundle.pem.x.key.alias", "x")))
                .isNotNull();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    @Tag("slow")
    void errorIsOneParagraphThatNamesTheProperty(Fault fault) {
        assertThatThrownBy(() -> read(fault.properties()))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining(fault.named())
                .message()
                .doesNotContain("\n")
                .endsWith(".");
    }
}
