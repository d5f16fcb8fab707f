package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.spring.boot.NonRedirectingFactoryBuilder;
import dev.concordat.participant.internal.support.InterfaceWrapper;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.context.annotation.Bean;

/**
 * Prevents the clients that Spring Boot builds from following redirects automatically during global transactions, where
 * the starter has to see every response.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnClass(ClientHttpRequestFactoryBuilder.class)
class SteadyClientsAutoConfiguration {

    @Bean
    static InterfaceWrapper concordatSteadyRequestFactories() {
        return new InterfaceWrapper(ClientHttpRequestFactoryBuilder.class, NonRedirectingFactoryBuilder.class);
    }
}
