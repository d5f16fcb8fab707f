package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.initiator.IncompleteCommits;
import dev.concordat.participant.internal.recovery.ParticipantMetric;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Registers the meters of an initiator, which need no database. */
@AutoConfiguration(after = ConcordatAutoConfiguration.class)
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean(IncompleteCommits.class)
class InitiatorMetricsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "concordatInitiatorMeters")
    MeterBinder concordatInitiatorMeters(IncompleteCommits commits) {
        ParticipantMetric metric = ParticipantMetric.INCOMPLETE_COMMITS;
        return registry -> commits.addListener(participant -> Counter.builder(metric.getName())
                .description(metric.description())
                .tag("participant", participant)
                .register(registry)
                .increment());
    }
}
