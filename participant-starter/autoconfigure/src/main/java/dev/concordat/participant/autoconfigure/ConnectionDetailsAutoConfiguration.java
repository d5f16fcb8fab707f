package dev.concordat.participant.autoconfigure;

import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;

/** Lets a {@link ConcordatConnectionDetails} bean take precedence over the properties. */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
class ConnectionDetailsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    static DetailsPostProcessor concordatConnectionDetailsPostProcessor(
            ObjectProvider<ConcordatConnectionDetails> details) {
        return new DetailsPostProcessor(details);
    }

    /** Applies the details to the properties bean, so that no reader of the properties can miss them. */
    static final class DetailsPostProcessor implements BeanPostProcessor, PriorityOrdered {

        private final ObjectProvider<ConcordatConnectionDetails> details;

        DetailsPostProcessor(ObjectProvider<ConcordatConnectionDetails> details) {
            this.details = details;
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (!(bean instanceof ConcordatProperties properties)) {
                return bean;
            }
            ConcordatConnectionDetails available = details.getIfAvailable();
            return available == null ? bean : apply(available, properties);
        }

        private static ConcordatProperties apply(ConcordatConnectionDetails details, ConcordatProperties properties) {
            ConcordatProperties.Coordinator coordinator = properties.coordinator();
            return new ConcordatProperties(
                    properties.enabled(),
                    Objects.requireNonNullElse(details.getClusterId(), properties.clusterId()),
                    properties.timeout(),
                    properties.awaitCompletion(),
                    new ConcordatProperties.Coordinator(
                            details.getUrls(),
                            details.getToken(),
                            null,
                            details.getSslBundleName(),
                            coordinator.connectTimeout(),
                            coordinator.requestTimeout(),
                            coordinator.hedgeAfter(),
                            coordinator.decisionBudget(),
                            coordinator.abortBudget()),
                    properties.participant(),
                    properties.propagation(),
                    properties.phaseTwo(),
                    properties.recovery());
        }

        @Override
        public int getOrder() {
            return Ordered.LOWEST_PRECEDENCE;
        }
    }
}
