package dev.concordat.test.internal;

import java.util.Map;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Declares the beans of a {@code DevelopmentCoordinator}. A {@code @ConcordatTest} that imports it keeps its own coordinator. */
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnMissingBean(KitConfiguration.class)
public final class DevelopmentConfiguration {

    DevelopmentConfiguration() {}

    /** Replaces the settings of production, which may not even bind on this machine. */
    @Bean
    static BeanFactoryPostProcessor concordatDevelopmentSettings(ConfigurableEnvironment environment) {
        return beans -> {
            Map<String, Object> replaced = Map.of(
                    "concordat.coordinator.urls", "http://127.0.0.1:" + SharedCoordinator.portIn(environment),
                    "concordat.coordinator.service", "",
                    "concordat.coordinator.discover-clusters", "false");
            environment.getPropertySources().addFirst(new MapPropertySource("concordatDevelopment", replaced));
            // Testcontainers and embedded PostgreSQL turn fsync off.
            Map<String, Object> defaults = Map.of("concordat.participant.unflushed-commits", "allow");
            environment.getPropertySources().addLast(new MapPropertySource("concordatDevelopmentDefaults", defaults));
        };
    }

    @Bean
    SharedCoordinator concordatDevelopmentCoordinator(ConfigurableEnvironment environment) {
        return new SharedCoordinator(
                environment.getProperty("concordat.cluster-id", "concordat"), SharedCoordinator.portIn(environment));
    }
}
