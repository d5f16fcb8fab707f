package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.resilience4j.BulkheadPostProcessor;
import dev.concordat.participant.internal.adapter.springcloud.CircuitBreakerPostProcessor;
import dev.concordat.participant.internal.spring.properties.ThreadsProperties;
import dev.concordat.participant.internal.spring.threads.AsyncPostProcessor;
import dev.concordat.participant.internal.spring.threads.ExcludedExecutors;
import dev.concordat.participant.internal.spring.threads.ExecutorPostProcessor;
import io.github.resilience4j.common.bulkhead.configuration.CommonThreadPoolBulkheadConfigurationProperties;
import io.github.resilience4j.core.ContextPropagator;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;

/**
 * Propagates global transactions to the threads of executors, {@code @Async} methods, circuit breakers and bulkheads.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@EnableConfigurationProperties(ThreadsProperties.class)
class ThreadsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ExecutorPostProcessor concordatExecutorPostProcessor(ConfigurableBeanFactory beans) {
        return new ExecutorPostProcessor(excludedExecutors(beans)::names);
    }

    @Bean
    @ConditionalOnMissingBean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AsyncPostProcessor concordatAsyncPostProcessor(ConfigurableBeanFactory beans) {
        return new AsyncPostProcessor(excludedExecutors(beans)::isExcluded);
    }

    private static ExcludedExecutors excludedExecutors(ConfigurableBeanFactory beans) {
        return new ExcludedExecutors(
                beans, () -> beans.getBean(ThreadsProperties.class).excludedExecutors());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(CircuitBreakerFactory.class)
    static class CircuitBreakerConfiguration {

        @Bean
        @ConditionalOnMissingBean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static CircuitBreakerPostProcessor concordatCircuitBreakerPostProcessor() {
            return new CircuitBreakerPostProcessor();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({CommonThreadPoolBulkheadConfigurationProperties.class, ContextPropagator.class})
    static class BulkheadConfiguration {

        @Bean
        @ConditionalOnMissingBean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static BulkheadPostProcessor concordatBulkheadPostProcessor() {
            return new BulkheadPostProcessor();
        }
    }
}
