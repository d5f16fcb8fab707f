package dev.concordat.coordinator.config;

import dev.concordat.coordinator.cluster.ClusterName;
import dev.concordat.coordinator.cluster.LogStartRecorder;
import dev.concordat.coordinator.cluster.NodeAddress;
import dev.concordat.coordinator.log.raft.ClusterClock;
import dev.concordat.coordinator.log.raft.NodeIdRenewal;
import dev.concordat.coordinator.log.raft.RaftOptions;
import dev.concordat.coordinator.observability.CoordinatorMetric;
import dev.concordat.coordinator.rest.AwaitLimit;
import dev.concordat.coordinator.rest.ClusterId;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.security.AccessRules;
import dev.concordat.coordinator.security.AllowedUrls;
import dev.concordat.coordinator.security.RateLimit;
import dev.concordat.coordinator.security.SiteRules;
import dev.concordat.protocol.internal.settings.SettingValues;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.InstantSource;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** Validates the properties once and provides each adapter with its part of them. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({ConcordatProperties.class, NodeIdProperties.class})
class NodeConfiguration {

    /** Runs before binding, whose errors would be less clear. */
    @Bean
    static BeanFactoryPostProcessor knownProperties(ConfigurableEnvironment environment) {
        return beans -> new KnownProperties().check(environment);
    }

    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor settingValues(Environment environment) {
        return handler -> new SettingValues(handler, environment);
    }

    @Bean
    NodeSettings nodeSettings(
            ConcordatProperties properties,
            NodeIdProperties nodeId,
            ConfiguredSslBundles bundles,
            @Value("${server.address}") String serverAddress,
            ServerProperties server) {
        NodeSettings settings = new SettingsReader(properties, Loopback.system())
                .read(serverAddress, ConfiguredSslBundles.isClientAuthEnabled(server.getSsl()));
        List<String> members = properties.raft().members();
        if (!nodeId.renewNodeId() || members == null) {
            return settings;
        }
        ClusterName name = new ClusterName(settings.cluster(), properties.raft().generation());
        RaftOptions options = RaftOptions.of(
                        settings.node(), name.logName(), settings.dataDir(), settings.members(), settings.joining())
                .withTls(bundles.members());
        return new NodeIdRenewal(options, RaftMembers.parse(members))
                .renewedId()
                .map(settings::joiningAs)
                .orElse(settings);
    }

    @Bean
    ClusterClock clock() {
        return new ClusterClock(InstantSource.system());
    }

    @Bean
    MeterBinder clockMeters(ClusterClock clock) {
        return registry ->
                CoordinatorMetric.CLOCK_SKEW.gauge(registry, () -> clock.skew().toMillis() / 1000.0);
    }

    @Bean
    AllowedUrls allowedUrls(NodeSettings settings) {
        return settings.allowedUrls();
    }

    @Bean
    AccessRules accessRules(NodeSettings settings) {
        return settings.accessRules();
    }

    @Bean
    RateLimit rateLimit(NodeSettings settings) {
        return settings.rateLimit();
    }

    @Bean
    SiteRules siteRules(NodeSettings settings, NodeAddress address) {
        return new SiteRules(settings.accessRules().requiresAuthentication(), address.hosts());
    }

    @Bean
    AwaitLimit awaitLimit(NodeSettings settings) {
        return new AwaitLimit(settings.awaitLimit());
    }

    @Bean
    ClusterId clusterId(NodeSettings settings) {
        return new ClusterId(settings.cluster());
    }

    @Bean
    NodeAddress nodeAddress(
            NodeSettings settings, @Value("${server.address}") String serverAddress, ServerProperties server) {
        return new NodeAddress(settings.node(), settings.url(), serverAddress, Ssl.isEnabled(server.getSsl()));
    }

    @Bean
    LogStartRecorder logStartRecorder(Coordinator coordinator, InstantSource clock, ConcordatProperties properties) {
        return new LogStartRecorder(coordinator, clock, properties.restore().lostUntil());
    }
}
