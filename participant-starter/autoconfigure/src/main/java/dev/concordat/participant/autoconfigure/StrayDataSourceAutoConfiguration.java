package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.jdbc.datasource.Exclusions;
import dev.concordat.participant.internal.jdbc.datasource.StrayDataSources;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Configures the check for DataSources that are not beans. It applies even if the application has no DataSource bean.
 */
@AutoConfiguration(after = ParticipantAutoConfiguration.class)
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
class StrayDataSourceAutoConfiguration {

    @Bean
    StrayDataSources concordatStrayDataSources(ConfigurableListableBeanFactory beans, Environment environment) {
        return new StrayDataSources(beans, Exclusions.of(environment));
    }
}
