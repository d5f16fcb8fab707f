package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.spring.properties.MdcProperties;
import dev.concordat.participant.internal.spring.properties.RequiresNewProperties;
import dev.concordat.participant.internal.spring.properties.SingleTransactionProperties;
import dev.concordat.participant.internal.spring.properties.UndoneCallProperties;
import dev.concordat.participant.internal.transaction.context.LogContext;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.context.UndoneCalls;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.guard.StrictMode;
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
 * Configures the handling of work that may leave a transaction. These beans read the environment directly, because
 * post-processors need them before properties can be bound.
 */
@Configuration(proxyBeanMethods = false)
@Import(SignatureConfiguration.class)
class StrictModeConfiguration {

    static final String REACTOR_PROPAGATION = "spring.reactor.context-propagation";

    @Bean
    @ConditionalOnMissingBean
    static ContextlessWork concordatContextlessWork(Environment environment, BeanFactory beans) {
        boolean reactorPropagates = isAuto(environment, "auto")
                && ClassUtils.isPresent("io.micrometer.context.ContextRegistry", ScopePolicy.class.getClassLoader());
        return new ContextlessWork(StrictMode.of(environment), reactorPropagates, callSites(beans));
    }

    static CallSites callSites(BeanFactory beans) {
        return new CallSites(AutoConfigurationPackages.has(beans) ? AutoConfigurationPackages.get(beans) : List.of());
    }

    @Bean
    @ConditionalOnMissingBean
    static ScopePolicy concordatScopePolicy(Environment environment, Signatures signatures) {
        boolean strict = StrictMode.of(environment).strict();
        return new ScopePolicy(
                strict,
                isAuto(environment, strict ? "auto" : "limited"),
                SingleTransactionProperties.isSet(environment),
                RequiresNewProperties.read(environment).requiresNew(),
                signatures,
                new UndoneCalls(UndoneCallProperties.isSet(environment)),
                new LogContext(MdcProperties.readKey(environment)));
    }

    private static boolean isAuto(Environment environment, String byDefault) {
        return environment.getProperty(REACTOR_PROPAGATION, byDefault).strip().equalsIgnoreCase("auto");
    }
}
