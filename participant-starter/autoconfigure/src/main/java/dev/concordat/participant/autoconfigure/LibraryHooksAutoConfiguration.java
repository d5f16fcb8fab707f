package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.contextpropagation.BranchScopeAccessor;
import dev.concordat.participant.internal.adapter.contextpropagation.EnclosingTransactionsAccessor;
import dev.concordat.participant.internal.adapter.hibernate.SessionFactoryPostProcessor;
import dev.concordat.participant.internal.adapter.reactor.ContextlessPipelines;
import dev.concordat.participant.internal.adapter.reactor.ReactorPropagation;
import dev.concordat.participant.internal.spring.annotation.LastWriterWinsPostProcessor;
import dev.concordat.participant.internal.spring.properties.ExcludedBeansProperties;
import io.micrometer.context.ContextRegistry;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Hooks;

/**
 * Registers the starter with Hibernate, Micrometer and Reactor. The first two would also load it from {@code META-INF/services}, but then regardless of
 * {@code concordat.enabled}.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
class LibraryHooksAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LastWriterWinsPostProcessor concordatLastWriterWinsPostProcessor() {
        return new LastWriterWinsPostProcessor();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = {"org.hibernate.SessionFactory", "org.springframework.orm.jpa.EntityManagerFactoryInfo"})
    static class HibernateConfiguration {

        @Bean
        @ConditionalOnMissingBean
        static SessionFactoryPostProcessor concordatSessionFactoryPostProcessor(Environment environment) {
            return new SessionFactoryPostProcessor(
                    ExcludedBeansProperties.read(environment).excludedBeans());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ContextRegistry.class)
    static class ContextPropagationConfiguration {

        /** A post-processor runs before all beans, lazy initialization or not. Registering again replaces the accessor. */
        @Bean
        @ConditionalOnMissingBean(name = "concordatContextPropagation")
        static BeanFactoryPostProcessor concordatContextPropagation() {
            return beans -> ContextRegistry.getInstance()
                    .registerThreadLocalAccessor(new BranchScopeAccessor())
                    .registerThreadLocalAccessor(new EnclosingTransactionsAccessor());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({ContextRegistry.class, Hooks.class})
    @ConditionalOnProperty(name = ScopeConfiguration.REACTOR_PROPAGATION, havingValue = "auto", matchIfMissing = true)
    static class ReactorConfiguration {

        @Bean
        @ConditionalOnMissingBean
        static ReactorPropagation concordatReactorPropagation() {
            return new ReactorPropagation();
        }

        @Bean
        @ConditionalOnMissingBean
        static ContextlessPipelines concordatContextlessPipelines() {
            return new ContextlessPipelines();
        }
    }
}
