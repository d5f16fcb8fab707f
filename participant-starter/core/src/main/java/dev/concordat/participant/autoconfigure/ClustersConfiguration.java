package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.client.CoordinatorClient;
import dev.concordat.participant.internal.cluster.Clusters;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the coordinator clusters that this service uses. */
@Configuration(proxyBeanMethods = false)
class ClustersConfiguration {

    @Bean
    Clusters concordatClusters(ConcordatProperties properties, ObjectProvider<CoordinatorClient> defaultClient) {
        return new Clusters(properties.clusterId(), defaultClient::getObject);
    }
}
