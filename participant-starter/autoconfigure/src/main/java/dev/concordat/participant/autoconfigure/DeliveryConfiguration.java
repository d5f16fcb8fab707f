package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.snapshot.SnapshotOrders;
import dev.concordat.participant.internal.jdbc.datasource.ConversationDrain;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.EnlistmentStatus;
import dev.concordat.participant.internal.jdbc.datasource.OnDataSourceCondition;
import dev.concordat.participant.internal.recovery.ClusterRecovery;
import dev.concordat.participant.internal.recovery.CoordinatorContact;
import dev.concordat.participant.internal.recovery.Lease;
import dev.concordat.participant.internal.recovery.delivery.OrderDelivery;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.recovery.lifecycle.LeaseTerms;
import dev.concordat.participant.internal.recovery.lifecycle.LocalDatabases;
import dev.concordat.participant.internal.recovery.lifecycle.ParticipantLifecycle;
import dev.concordat.participant.internal.spring.properties.CoordinatorServiceProperties;
import dev.concordat.participant.internal.spring.properties.ShutdownProperties;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.spring.startup.OwnAddress;
import dev.concordat.participant.internal.spring.startup.WebServerShutdown;
import dev.concordat.participant.internal.transaction.incoming.CallerConnections;
import dev.concordat.participant.internal.transaction.initiator.OwnBranches;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.Environment;

/** Configures the delivery of phase-two orders to this instance, and its lifecycle. */
@Configuration(proxyBeanMethods = false)
class DeliveryConfiguration {

    private static final String LIFECYCLE = "concordatParticipantLifecycle";

    @Bean
    LeaseTerms concordatLeaseTerms(
            LocalDatabases databases,
            ResourceRegistry resources,
            ConcordatProperties properties,
            CoordinatorServiceProperties service,
            ObjectProvider<CoordinatorClient> client,
            Identity identity,
            Environment environment) {
        return new LeaseTerms(
                databases,
                resources::hasNamed,
                () -> OwnAddress.of(
                        properties.participant().url(),
                        environment,
                        () -> OwnAddress.localHostFor(
                                service.isSet()
                                        ? client.getObject().urls()
                                        : properties.coordinator().urls())),
                identity.incarnation(),
                properties.participant().leaseTtl());
    }

    @Bean
    ClusterRecovery concordatClusterRecovery(
            Identity identity,
            ResourceRegistry resources,
            Clusters clusters,
            PhaseTwo phaseTwo,
            ConcordatProperties properties) {
        return new ClusterRecovery(
                identity.participant(),
                resources,
                clusters,
                phaseTwo,
                properties.recovery().grace());
    }

    @Bean(LIFECYCLE)
    ParticipantLifecycle concordatParticipantLifecycle(
            ConfigurableApplicationContext context,
            CoordinatorServiceProperties service,
            LocalDatabases databases,
            CoordinatorContact contact,
            ResourceRegistry resources,
            PhaseTwo phaseTwo,
            LeaseTerms terms,
            Clusters clusters,
            ClusterRecovery recovery,
            ObjectProvider<SnapshotOrders> snapshots,
            ObjectProvider<ObservationRegistry> observations,
            ConcordatProperties properties,
            Identity identity,
            ObjectProvider<EnlistmentStatus> enlistment) {
        Duration interval = properties.recovery().interval();
        boolean unconfigured = identity.missingSetting() != null
                || (properties.coordinator().urls().isEmpty() && !service.isSet());
        if (unconfigured && enlistment.stream().anyMatch(EnlistmentStatus::hasNoParticipatingDatabase)) {
            return new ParticipantLifecycle(context, databases, contact, () -> {}, () -> null, () -> {}, interval);
        }
        destroyAfterDataSources(context.getBeanFactory());
        // Creating the client validates its settings.
        clusters.defaultCluster().client();
        SnapshotOrders orders = snapshots.getIfAvailable();
        ObservationRegistry registry = observations.getIfUnique(() -> ObservationRegistry.NOOP);
        OrderDelivery.Settings settings = new OrderDelivery.Settings(
                identity.participant(),
                Stream.of(identity.instance(), identity.incarnation())
                        .distinct()
                        .toList(),
                identity.incarnation(),
                properties.participant().leaseInterval(),
                properties.participant().drain());
        ParticipantLifecycle lifecycle = new ParticipantLifecycle(
                context,
                databases,
                contact,
                recovery::run,
                () -> new OrderDelivery(
                        settings,
                        clusters,
                        cluster -> new Lease(
                                cluster.client(),
                                contact.of(cluster.asOwner(true)),
                                cluster.id(),
                                settings.participant(),
                                settings.names(),
                                terms,
                                System::nanoTime),
                        resources,
                        phaseTwo,
                        orders,
                        registry),
                terms::onApplicationStarted,
                interval);
        recovery.setOverdueListener(cluster -> lifecycle.ifRunning(delivery -> delivery.onOrderOverdue(cluster)));
        return lifecycle;
    }

    /** Spring destroys a bean's dependents first, so phase two is still there for the destroy methods of the application's beans. */
    private static void destroyAfterDataSources(ConfigurableListableBeanFactory beans) {
        for (String dataSource : beans.getBeanNamesForType(DataSource.class, false, false)) {
            beans.registerDependentBean(LIFECYCLE, dataSource);
        }
    }

    /**
     * Fails the startup on a lasting database conflict. An instance that kept running would take over the participant
     * name whenever the other instances' leases expire.
     */
    @Bean
    @ConditionalOnMissingBean(name = "concordatDatabaseConflictCheck")
    ApplicationListener<ContextRefreshedEvent> concordatDatabaseConflictCheck(
            ParticipantLifecycle lifecycle, ConcordatProperties properties) {
        return refreshed -> lifecycle.ifRunning(orderDelivery -> {
            try {
                String conflict = orderDelivery.awaitPersistentConflict(
                        properties.participant().leaseTtl());
                if (conflict != null) {
                    throw new InvalidSettingException(
                            "The coordinators rejected this instance: " + conflict,
                            "Check this instance's JDBC URL and concordat.participant.name.");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    @Bean
    @Conditional(OnDataSourceCondition.class)
    CallerConnections concordatCallerConnections() {
        return new CallerConnections(System::nanoTime);
    }

    @Bean
    @Conditional(OnDataSourceCondition.class)
    ConversationDrain concordatDraining(
            ConfigurableApplicationContext context,
            DataSourceRegistry dataSources,
            CallerConnections connections,
            ConcordatProperties properties) {
        Duration requestTimeout =
                ShutdownProperties.requestTimeout(context.getEnvironment()).orElse(null);
        return new ConversationDrain(
                dataSources, connections, properties.participant().drain(), requestTimeout, context::isClosed, left -> {
                    if (requestTimeout != null && context.isClosed()) {
                        WebServerShutdown.shorten(requestTimeout, left, context.getBeanFactory());
                    }
                });
    }

    @Bean
    @ConditionalOnMissingBean
    OwnBranches concordatOwnBranches(ParticipantLifecycle lifecycle) {
        return ownBranches -> {
            OrderDelivery orderDelivery = lifecycle.delivery();
            return orderDelivery == null ? null : orderDelivery.beforeCommit(ownBranches);
        };
    }
}
