package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.http.NonRedirectingRequestFactory;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.ClientHttpRequestFactorySettings;
import org.springframework.boot.http.client.ClientHttpRequestFactorySettings.Redirects;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.ClientHttpRequestFactory;

/**
 * Prevents the clients that Spring Boot builds from following redirects automatically during global transactions, where
 * the starter has to see every response.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnClass(ClientHttpRequestFactory.class)
class SteadyClientsAutoConfiguration {

    @Bean
    static BeanPostProcessor concordatSteadyRequestFactories() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof ClientHttpRequestFactoryBuilder<?> builder && !(bean instanceof Steady)
                        ? new Steady(builder)
                        : bean;
            }
        };
    }

    /** Builds each request factory in two variants: with the application's settings, and with redirects disabled. */
    private record Steady(ClientHttpRequestFactoryBuilder<?> builder)
            implements ClientHttpRequestFactoryBuilder<ClientHttpRequestFactory> {

        @Override
        public ClientHttpRequestFactory build(@Nullable ClientHttpRequestFactorySettings settings) {
            ClientHttpRequestFactory wanted = builder.build(settings);
            ClientHttpRequestFactorySettings given =
                    settings == null ? ClientHttpRequestFactorySettings.defaults() : settings;
            if (given.redirects() == Redirects.DONT_FOLLOW) {
                return new NonRedirectingRequestFactory(wanted, () -> wanted, false);
            }
            ClientHttpRequestFactorySettings still = given.withRedirects(Redirects.DONT_FOLLOW);
            return new NonRedirectingRequestFactory(wanted, () -> builder.build(still), true);
        }

        @Override
        public ClientHttpRequestFactoryBuilder<ClientHttpRequestFactory> withCustomizer(
                Consumer<ClientHttpRequestFactory> customizer) {
            return new Steady(builder.withCustomizer(customizer::accept));
        }

        @Override
        public ClientHttpRequestFactoryBuilder<ClientHttpRequestFactory> withCustomizers(
                Collection<Consumer<ClientHttpRequestFactory>> customizers) {
            return new Steady(builder.withCustomizer(factory -> customizers.forEach(each -> each.accept(factory))));
        }
    }
}
