package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.jdbc.datasource.DatabaseInitializer;
import dev.concordat.participant.internal.jdbc.datasource.EnlistmentStatus;
import dev.concordat.participant.internal.jdbc.datasource.PoolMetadataPostProcessor;
import dev.concordat.participant.internal.jdbc.datasource.RefreshExclusion;
import dev.concordat.participant.internal.transaction.guard.RefusedBegins;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Declares the beans that must exist before any DataSource. The methods are static because a post-processor needs these
 * beans.
 */
@Configuration(proxyBeanMethods = false)
@Import(DatabaseMaintenanceConfiguration.class)
class ParticipantStartConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static EnlistmentStatus concordatTakingPart(ListableBeanFactory beans) {
        return new EnlistmentStatus(beans);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static DatabaseInitializer concordatDatabaseStart(
            ObjectProvider<ConcordatProperties> properties, ObjectProvider<Clusters> clusters) {
        return new DatabaseInitializer(() -> settings(properties.getObject()), () -> {
            Clusters all = clusters.getObject();
            // Creates the client here: a bean cannot be created on another thread while the context starts.
            all.defaultCluster().client();
            return all;
        });
    }

    @Bean
    static PoolMetadataPostProcessor concordatPoolMetadata() {
        return new PoolMetadataPostProcessor();
    }

    @Bean
    static RefusedBegins concordatRefusedBegins() {
        return new RefusedBegins();
    }

    @Bean
    @ConditionalOnClass(name = "org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder")
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static RefreshExclusion concordatRefreshExclusion(ConfigurableEnvironment environment) {
        return new RefreshExclusion(environment);
    }

    private static DatabaseInitializer.Settings settings(ConcordatProperties properties) {
        return new DatabaseInitializer.Settings(
                properties.participant().createsSchema(),
                properties.recovery().grace(),
                properties.recovery().startWait(),
                properties.recovery().interval(),
                properties.phaseTwo().patience());
    }
}
