package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.lock.PlaceholderBranches;
import dev.concordat.participant.internal.feature.saga.HolderLinks;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.RegisteredDatabases;
import dev.concordat.participant.internal.recovery.CoordinatorContact;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.recovery.lifecycle.LocalDatabases;
import dev.concordat.participant.internal.recovery.lifecycle.ParticipantLifecycle;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.resource.DefaultResource;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.internal.transaction.resource.ScopeEnlister;
import dev.concordat.participant.internal.transaction.resource.StoredKeys;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.OutcomeListener;
import dev.concordat.participant.spi.ParticipantResource;
import java.util.Optional;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.util.function.SingletonSupplier;

/** Configures what a participant needs whatever its resources are: enlistment, phase two and delivery. */
@Configuration(proxyBeanMethods = false)
@Import(DeliveryConfiguration.class)
class ResourceConfiguration {

    @Bean
    ResourceRegistry concordatResourceRegistry(
            ListableBeanFactory beans,
            ObjectProvider<Databases> jdbc,
            ObjectProvider<OutcomeListener> listeners,
            ObjectProvider<Clusters> clusters) {
        DefaultResource databases = Optional.ofNullable(jdbc.getIfAvailable())
                .map(Databases::resource)
                .orElse(null);
        return new ResourceRegistry(
                databases,
                () -> beans.getBeansOfType(ParticipantResource.class).values(),
                SingletonSupplier.of(() -> listeners.orderedStream().toList())::obtain,
                new StoredKeys(SingletonSupplier.of(clusters::getObject)::obtain));
    }

    /** Creates lazy resource beans too, because their prepared branches must be finished even if they are never used. */
    @Bean
    @ConditionalOnMissingBean(name = "concordatResourceDiscovery")
    SmartInitializingSingleton concordatResourceDiscovery(ResourceRegistry resources) {
        return resources::discover;
    }

    @Bean
    @ConditionalOnMissingBean
    Enlister concordatEnlister(
            ObjectProvider<ResourceRegistry> resources,
            ObjectProvider<CoordinatorContact> contact,
            ObjectProvider<DataSourceRegistry> dataSources,
            ContextlessWork contextless) {
        SingletonSupplier<ResourceRegistry> registry = SingletonSupplier.of(resources::getObject);
        SingletonSupplier<CoordinatorContact> coordinators = SingletonSupplier.of(contact::getObject);
        SingletonSupplier<Optional<DataSourceRegistry>> databases =
                SingletonSupplier.of(() -> Optional.ofNullable(dataSources.getIfAvailable()));
        return new ScopeEnlister(
                name -> registry.obtain().contains(name),
                scope -> {
                    String unsafe = databases
                            .obtain()
                            .map(all -> all.admission().resourceRefusal())
                            .orElse(null);
                    return unsafe == null ? coordinators.obtain().refusal(scope) : unsafe;
                },
                contextless);
    }

    @Bean
    LocalDatabases concordatLocalDatabases(ObjectProvider<DataSourceRegistry> dataSources) {
        DataSourceRegistry registry = dataSources.getIfAvailable();
        return registry == null ? LocalDatabases.NONE : new RegisteredDatabases(registry);
    }

    @Bean
    CoordinatorContact concordatCoordinatorContact(
            ObjectProvider<DataSourceRegistry> dataSources,
            ConcordatProperties properties,
            ObjectProvider<ParticipantLifecycle> lifecycle) {
        DataSourceRegistry registry = dataSources.getIfAvailable();
        if (registry != null) {
            return registry.contact();
        }
        CoordinatorContact contact =
                new CoordinatorContact(properties.participant().maxSilence());
        contact.setRenewal(cluster -> lifecycle.getObject().beforeFirstBranch(cluster));
        return contact;
    }

    @Bean
    PhaseTwo concordatPhaseTwo(
            ResourceRegistry resources, Clusters clusters, Identity identity, ConcordatProperties properties) {
        PhaseTwo phaseTwo = new PhaseTwo(
                resources,
                properties.phaseTwo().poolSize(),
                properties.phaseTwo().patience());
        // A saga guards the prepared branches of any service, also of one without TCC methods.
        resources.addStateless(new PlaceholderBranches(clusters, phaseTwo, identity.participant()));
        resources.addStateless(new HolderLinks(clusters));
        return phaseTwo;
    }
}
