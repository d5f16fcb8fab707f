package dev.concordat.outbox.autoconfigure;

import dev.concordat.outbox.internal.endpoint.OutboxEndpoint;
import dev.concordat.outbox.internal.store.OutboxStores;
import dev.concordat.outbox.internal.store.StuckMessages;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Auto-configures the outbox's Actuator endpoint, once the application has permitted and exposed it. */
@AutoConfiguration(after = OutboxAutoConfiguration.class)
@ConditionalOnClass(
        name = "org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint")
@ConditionalOnBean(OutboxStores.class)
class OutboxEndpointAutoConfiguration {

    @Bean
    @ConditionalOnAvailableEndpoint
    OutboxEndpoint concordatOutboxEndpoint(OutboxStores stores) {
        return new OutboxEndpoint(new StuckMessages(stores));
    }
}
