package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.spring.startup.StarterSettings;
import dev.concordat.participant.internal.support.MemberCheck;
import dev.concordat.protocol.internal.settings.SettingValues;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** Checks the {@code concordat.*} keys before any of them is bound, and cleans their values. Also checks the libraries' versions. */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
class SettingsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "concordatSettingsCheck")
    static BeanFactoryPostProcessor concordatSettingsCheck(ConfigurableEnvironment environment) {
        return beans -> StarterSettings.check(environment);
    }

    @Bean
    @ConditionalOnMissingBean(name = "concordatMemberCheck")
    static BeanFactoryPostProcessor concordatMemberCheck() {
        return beans -> MemberCheck.check(MemberCheck.STARTER, SettingsAutoConfiguration.class.getClassLoader());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnMissingBean(name = "concordatSettingValues")
    static ConfigurationPropertiesBindHandlerAdvisor concordatSettingValues(Environment environment) {
        return handler -> new SettingValues(handler, environment);
    }
}
