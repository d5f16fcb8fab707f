package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.feature.monitoring.SiblingCheck;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.recovery.ClusterRecovery;
import dev.concordat.participant.internal.recovery.lifecycle.ParticipantLifecycle;
import dev.concordat.participant.internal.spring.health.ParticipantHealth;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

/** Provides the health check, which each starter adapts to the health API of its Spring Boot version. */
@AutoConfiguration(after = ParticipantAutoConfiguration.class)
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnBean(DataSourceRegistry.class)
class HealthCheckAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    ParticipantHealth concordatParticipantHealth(
            DataSourceRegistry dataSources,
            ParticipantLifecycle lifecycle,
            ClusterRecovery recovery,
            SiblingCheck siblings) {
        return new ParticipantHealth(
                dataSources, lifecycle::delivery, recovery::describeClusters, siblings::unreachable);
    }
}
