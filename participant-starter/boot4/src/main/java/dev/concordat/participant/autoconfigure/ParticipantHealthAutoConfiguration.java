package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.spring.boot.ConcordatHealthIndicator;
import dev.concordat.participant.internal.spring.health.ParticipantHealth;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Registers the {@code concordat} health indicator if Spring Boot's health support is present. */
@AutoConfiguration(after = HealthCheckAutoConfiguration.class)
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("concordat")
@ConditionalOnBean(ParticipantHealth.class)
class ParticipantHealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "concordatHealthIndicator")
    HealthIndicator concordatHealthIndicator(ParticipantHealth health) {
        return new ConcordatHealthIndicator(health);
    }
}
