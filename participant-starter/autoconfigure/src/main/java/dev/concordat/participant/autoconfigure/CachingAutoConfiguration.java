package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.feature.cache.CacheBeans;
import dev.concordat.participant.internal.feature.cache.CacheGuard;
import dev.concordat.participant.internal.spring.properties.ExcludedBeansProperties;
import dev.concordat.participant.internal.support.FinalBeans;
import dev.concordat.participant.internal.transaction.context.EarlyCacheChanges;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/** Guards Spring's caches inside global transactions. */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
class CachingAutoConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static CacheBeans concordatCacheBeans(ConfigurableListableBeanFactory beans, Environment environment) {
        return new CacheBeans(
                new FinalBeans(beans, ExcludedBeansProperties.read(environment).excludedBeans()));
    }

    /**
     * The outermost advisor, so that it ignores a method that begins the global transaction itself. Such a method
     * changes the cache after the decision.
     */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnBean(CacheOperationSource.class)
    static Advisor concordatEarlyCacheChanges() {
        EarlyCacheChanges changes = new EarlyCacheChanges();
        DefaultPointcutAdvisor advisor = new DefaultPointcutAdvisor(changes, changes);
        advisor.setOrder(Ordered.HIGHEST_PRECEDENCE);
        return advisor;
    }

    /** No candidate for injection, because applications may inject their own {@code CacheResolver}. */
    @Bean(name = CacheGuard.BEAN_NAME, autowireCandidate = false)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @Lazy(false)
    @ConditionalOnBean(CacheOperationSource.class)
    static CacheGuard concordatCacheGuard(ListableBeanFactory beans, CacheBeans caches) {
        return new CacheGuard(beans, caches);
    }
}
