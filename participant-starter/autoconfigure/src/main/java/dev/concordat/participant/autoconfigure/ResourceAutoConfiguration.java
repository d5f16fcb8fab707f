package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.ParticipantResource;
import java.util.Optional;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/**
 * Auto-configures resources other than prepared transactions: TCC branches and {@link ParticipantResource} beans. An
 * auto-configuration that declares such a bean must be ordered before this one.
 */
@AutoConfiguration(after = {ConcordatAutoConfiguration.class, ParticipantAutoConfiguration.class})
@Import(TccConfiguration.class)
class ResourceAutoConfiguration {

    /** Any resource makes the application a participant, even without a DataSource. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
    @ConditionalOnBean(ParticipantResource.class)
    @Import(ResourceConfiguration.class)
    static class Enabled {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = "concordat.enabled", havingValue = "false")
    @ConditionalOnBean(ParticipantResource.class)
    static class Disabled {

        @Bean
        @ConditionalOnMissingBean
        Enlister concordatIdleEnlister() {
            return (resource, operation) -> Optional.empty();
        }
    }
}
