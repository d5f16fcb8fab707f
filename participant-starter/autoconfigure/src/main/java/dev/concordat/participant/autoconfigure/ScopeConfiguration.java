package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.spring.properties.MdcProperties;
import dev.concordat.participant.internal.spring.properties.RequiresNewProperties;
import dev.concordat.participant.internal.spring.properties.ThreadsProperties;
import dev.concordat.participant.internal.transaction.context.LogContext;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.propagation.OutgoingCalls;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Configures the settings of scopes, and the handling of work that may have left one. These beans read the environment directly, because
 * post-processors need them before properties can be bound.
 */
@Configuration(proxyBeanMethods = false)
@Import(SignatureConfiguration.class)
class ScopeConfiguration {

    static final String REACTOR_PROPAGATION = "spring.reactor.context-propagation";

    @Bean
    @ConditionalOnMissingBean
    static ContextlessWork concordatContextlessWork(Environment environment, BeanFactory beans) {
        boolean reactorPropagates = propagatesInReactor(environment)
                && ClassUtils.isPresent("io.micrometer.context.ContextRegistry", ScopePolicy.class.getClassLoader());
        return new ContextlessWork(
                ThreadsProperties.readContextlessWork(environment), reactorPropagates, callSites(beans));
    }

    static CallSites callSites(BeanFactory beans) {
        return new CallSites(AutoConfigurationPackages.has(beans) ? AutoConfigurationPackages.get(beans) : List.of());
    }

    @Bean
    @ConditionalOnMissingBean
    static ScopePolicy concordatScopePolicy(Environment environment, Signatures signatures, OutgoingCalls calls) {
        return new ScopePolicy(
                propagatesInReactor(environment),
                RequiresNewProperties.read(environment).requiresNew(),
                signatures,
                new LogContext(MdcProperties.readKey(environment)),
                calls.opener()::needsHook);
    }

    private static boolean propagatesInReactor(Environment environment) {
        return environment.getProperty(REACTOR_PROPAGATION, "auto").strip().equalsIgnoreCase("auto");
    }
}
