package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.monitoring.HeartbeatSender;
import dev.concordat.participant.internal.feature.monitoring.Heartbeats;
import dev.concordat.participant.internal.feature.monitoring.Monitoring;
import dev.concordat.participant.internal.feature.monitoring.OpenTransactionReporter;
import dev.concordat.participant.internal.feature.monitoring.RunningTransactions;
import dev.concordat.participant.internal.feature.monitoring.SiblingCheck;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.recovery.lifecycle.LocalDatabases;
import dev.concordat.participant.internal.spring.properties.HeartbeatProperties;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Configures heartbeats, the reports of slow transactions, and the check of the other instances. */
@Configuration(proxyBeanMethods = false)
class MonitoringConfiguration {

    private static final Duration LOOKUP_BUDGET = Duration.ofSeconds(2);

    @Bean
    RunningTransactions concordatRunningTransactions() {
        return new RunningTransactions();
    }

    @Bean
    HeartbeatSender concordatHeartbeatSender(Clusters clusters) {
        return new HeartbeatSender(clusters);
    }

    @Bean
    Heartbeats concordatHeartbeats(Environment environment, Clusters clusters, HeartbeatSender sender) {
        return new Heartbeats(HeartbeatProperties.timeout(environment).orElse(null), clusters, sender);
    }

    @Bean
    SiblingCheck concordatSiblingCheck(Identity identity, Clusters clusters, ObjectProvider<LocalDatabases> provider) {
        LocalDatabases databases = provider.getIfAvailable(() -> LocalDatabases.NONE);
        return new SiblingCheck(
                identity,
                () -> !databases.isEmpty()
                        ? clusters.anyAvailable()
                                .client()
                                .participants()
                                .registrations(identity.participant(), LOOKUP_BUDGET)
                        : List.of());
    }

    @Bean
    Monitoring concordatMonitoring(
            Identity identity,
            Clusters clusters,
            RunningTransactions running,
            SiblingCheck siblings,
            HeartbeatSender heartbeats,
            ConcordatProperties properties,
            ObjectProvider<LocalDatabases> provider) {
        LocalDatabases databases = provider.getIfAvailable(() -> LocalDatabases.NONE);
        heartbeats.setDatabases(databases);
        return new Monitoring(
                new OpenTransactionReporter(
                        identity, clusters, () -> Stream.concat(running.scopes(), databases.heldScopes())),
                siblings,
                heartbeats,
                properties.participant().leaseInterval());
    }
}
