package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.cluster.ClientFactory;
import dev.concordat.participant.internal.coordinator.cluster.ClusterMonitor;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.coordinator.cluster.ClustersProperties;
import dev.concordat.participant.internal.coordinator.cluster.ConfiguredClusters;
import dev.concordat.participant.internal.coordinator.discovery.NodeSources;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.spring.properties.CoordinatorServiceProperties;
import io.micrometer.observation.ObservationRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.env.Environment;

/** Configures the coordinator clusters that this service uses. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(ClustersProperties.class)
class ClustersConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(ClustersConfiguration.class);
    private static final String ENVIRONMENT_CHANGE =
            "org.springframework.cloud.context.environment.EnvironmentChangeEvent";

    @Bean
    ClientFactory concordatClientFactory(
            ConcordatProperties properties,
            CoordinatorServiceProperties service,
            NodeSources sources,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<ObservationRegistry> observations) {
        ConcordatProperties.Coordinator defaults = properties.coordinator();
        return new ClientFactory(
                new ClustersProperties.Entry(
                        defaults.urls(),
                        service.service(),
                        null,
                        false,
                        defaults.token(),
                        defaults.tokenFile(),
                        defaults.sslBundle(),
                        service.allowedHosts()),
                new ClientFactory.Timing(
                        defaults.connectTimeout(),
                        defaults.requestTimeout(),
                        defaults.hedgeAfter(),
                        !properties.awaitCompletion().isZero()),
                sources,
                bundles,
                observations);
    }

    @Bean
    ConfiguredClusters concordatConfiguredClusters(
            Environment environment,
            ConcordatProperties properties,
            ObjectProvider<Identity> identity,
            ClientFactory clients,
            ObjectProvider<ConcordatConnectionDetails> details) {
        // Connection details replace all configured coordinators, so that a test never reaches a real cluster.
        return new ConfiguredClusters(
                details.getIfAvailable() == null ? environment : null,
                properties.clusterId(),
                () -> identity.getObject().participant(),
                clients);
    }

    @Bean
    ClusterMonitor concordatClusterMonitor(
            ConcordatProperties properties,
            ObjectProvider<CoordinatorClient> defaultClient,
            ConfiguredClusters source) {
        return new ClusterMonitor(new Clusters(properties.clusterId(), defaultClient::getObject), source);
    }

    @Bean
    Clusters concordatClusters(ClusterMonitor monitor) {
        return monitor.clusters();
    }

    /** Applies added clusters and changed shares when Spring Cloud refreshes the environment. */
    @Bean
    @ConditionalOnMissingBean(name = "concordatClustersRefresher")
    SmartApplicationListener concordatClustersRefresher(
            ObjectProvider<ConfiguredClusters> source, ObjectProvider<ClusterMonitor> monitor) {
        return new SmartApplicationListener() {
            @Override
            public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
                return type.getName().equals(ENVIRONMENT_CHANGE);
            }

            @Override
            public void onApplicationEvent(ApplicationEvent event) {
                try {
                    source.getObject().reload();
                    monitor.getObject().refresh();
                } catch (RuntimeException e) {
                    LOG.error(
                            "The changed settings of the coordinator clusters are invalid, keeping the previous ones",
                            e);
                }
            }
        };
    }
}
