package dev.concordat.coordinator.config;

import dev.concordat.coordinator.console.ConsoleSettings;
import dev.concordat.coordinator.deadline.DeadlineSettings;
import dev.concordat.coordinator.dispatch.DispatchSettings;
import dev.concordat.coordinator.dispatch.http.GatewaySettings;
import dev.concordat.coordinator.history.HistorySettings;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.runtime.StateView;
import dev.concordat.coordinator.web.problem.HistoryLink;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Provides the adapters with their settings and their dependencies on each other. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(HistoryPasswordProperties.class)
class AdapterConfiguration {

    @Bean
    StateView stateView(ReplicatedLog log) {
        return log::applied;
    }

    @Bean
    DispatchSettings dispatchSettings() {
        return DispatchSettings.DEFAULT;
    }

    @Bean
    GatewaySettings gatewaySettings(NodeSettings settings, ConfiguredSslBundles bundles) {
        return GatewaySettings.defaults(settings.cluster(), settings.participantToken(), bundles.callbacks());
    }

    @Bean
    ConsoleSettings consoleSettings(ConcordatProperties properties) {
        return new ConsoleSettings(
                properties.history().url() != null,
                TraceUrlValidator.check(properties.console().traceUrl()));
    }

    @Bean
    DeadlineSettings deadlineSettings() {
        return DeadlineSettings.DEFAULT;
    }

    @Bean
    HistoryLink historyLink(ConcordatProperties properties) {
        return new HistoryLink(properties.history().url() != null);
    }

    @Bean
    @ConditionalOnProperty("concordat.history.url")
    HistorySettings historySettings(
            NodeSettings settings, ConcordatProperties properties, HistoryPasswordProperties password) {
        return HistorySettingsValidator.check(
                settings.cluster(), properties.history(), password.passwordFile(), settings.dataDir());
    }
}
