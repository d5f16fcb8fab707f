package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.contextpropagation.ContextPropagation;
import dev.concordat.participant.internal.adapter.servlet.RequestThreadLocals;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.listeners.AwaitedOutcomes;
import dev.concordat.participant.internal.feature.listeners.CallbackAdmission;
import dev.concordat.participant.internal.feature.listeners.ListenerDrain;
import dev.concordat.participant.internal.feature.listeners.ListenerFactory;
import dev.concordat.participant.internal.feature.listeners.ListenerFeature;
import dev.concordat.participant.internal.feature.listeners.ListenerReports;
import dev.concordat.participant.internal.feature.listeners.LocalCommitPostProcessor;
import dev.concordat.participant.internal.feature.listeners.OutcomeInquiries;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.recovery.lifecycle.LocalDatabases;
import dev.concordat.participant.internal.spring.properties.CallbackProperties;
import dev.concordat.participant.internal.spring.properties.ShutdownProperties;
import dev.concordat.participant.internal.transaction.context.CallbackThreads;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.context.RegisteredThreadLocals;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Configures the listeners and callbacks that run after the outcome, which need no database. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(CallbackProperties.class)
class ListenersConfiguration {

    private static final Duration IMMEDIATE_SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ListenerFactory concordatListenerFactory(ListableBeanFactory beans) {
        return new ListenerFactory(beans, threadLocals(beans));
    }

    /** Returns the thread locals that listeners and synchronizations get from their publisher. */
    static RegisteredThreadLocals threadLocals(BeanFactory beans) {
        RegisteredThreadLocals registered = ContextPropagation.threadLocals(beans);
        ClassLoader loader = ListenersConfiguration.class.getClassLoader();
        return ClassUtils.isPresent("jakarta.servlet.http.HttpServletRequest", loader)
                        && ClassUtils.isPresent("org.springframework.web.context.request.RequestContextHolder", loader)
                ? new RequestThreadLocals(registered)
                : registered;
    }

    @Bean
    static LocalCommitPostProcessor concordatLocalCommitPostProcessor(ObjectProvider<CallbackAdmission> admission) {
        return new LocalCommitPostProcessor(SingletonSupplier.of(admission::getObject)::obtain);
    }

    @Bean
    @ConditionalOnMissingBean
    CallbackThreads concordatCallbackThreads(CallbackProperties properties, Environment environment) {
        Duration shutdownTimeout = Objects.requireNonNullElseGet(
                properties.shutdownPatience(),
                () -> ShutdownProperties.gracefulTimeout(environment).orElse(IMMEDIATE_SHUTDOWN_TIMEOUT));
        return new CallbackThreads(properties.threads(), properties.queue(), shutdownTimeout);
    }

    @Bean
    AwaitedOutcomes concordatAwaitedOutcomes(
            Clusters clusters,
            Identity identity,
            ObjectProvider<LocalDatabases> databases,
            CallbackThreads threads,
            CallbackProperties properties) {
        SingletonSupplier<LocalDatabases> local =
                SingletonSupplier.of(() -> databases.getIfAvailable(() -> LocalDatabases.NONE));
        return new AwaitedOutcomes(
                new OutcomeInquiries(clusters, identity::participant),
                transaction -> local.obtain().hasPrepared(transaction),
                threads,
                new ListenerReports(clusters),
                properties.kept());
    }

    @Bean
    ListenerDrain concordatListenerDrain(AwaitedOutcomes outcomes) {
        return new ListenerDrain(outcomes);
    }

    @Bean
    CallbackAdmission concordatCallbackAdmission(
            CallbackThreads threads, AwaitedOutcomes outcomes, ObjectProvider<DeferredCallbacks> deferred) {
        Supplier<@Nullable DeferredCallbacks> ofSagas = SingletonSupplier.ofNullable(deferred::getIfAvailable);
        return new CallbackAdmission(threads, outcomes::size, () -> {
            DeferredCallbacks callbacks = ofSagas.get();
            return callbacks == null ? 0 : callbacks.pendingCount();
        });
    }

    @Bean
    ListenerFeature concordatListenerFeature(
            AwaitedOutcomes outcomes, BeanFactory beans, Clusters clusters, CallbackAdmission admission) {
        return new ListenerFeature(outcomes, threadLocals(beans), clusters, admission);
    }
}
