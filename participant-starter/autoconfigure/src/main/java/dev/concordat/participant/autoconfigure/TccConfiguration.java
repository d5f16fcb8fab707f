package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.contextpropagation.ContextPropagation;
import dev.concordat.participant.internal.adapter.hibernate.HibernateTenant;
import dev.concordat.participant.internal.adapter.micrometer.TccMeters;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.lock.PlaceholderBranches;
import dev.concordat.participant.internal.feature.tcc.BranchQueries;
import dev.concordat.participant.internal.feature.tcc.TccMethods;
import dev.concordat.participant.internal.feature.tcc.TccPostProcessor;
import dev.concordat.participant.internal.feature.tcc.TccRuntime;
import dev.concordat.participant.internal.feature.tcc.TccSchema;
import dev.concordat.participant.internal.feature.tcc.TccThreadContext;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceVerifier;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.spring.properties.FenceProperties;
import dev.concordat.participant.internal.spring.properties.PurgeProperties;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.spi.Enlister;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.util.function.SingletonSupplier;

/**
 * Configures {@code @TccBranch}. It also applies with {@code concordat.enabled=false}, where confirm must still follow each try.
 */
@Configuration(proxyBeanMethods = false)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
class TccConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static TccMethods concordatTccMethods(ConfigurableListableBeanFactory beans) {
        return new TccMethods(beans);
    }

    @Bean
    static TccPostProcessor concordatTccPostProcessor(TccMethods methods, ObjectProvider<TccRuntime> runtime) {
        return new TccPostProcessor(methods, SingletonSupplier.of(runtime::getObject)::obtain);
    }

    /** A service with TCC methods may use a server that cannot prepare. */
    @Bean
    @ConditionalOnMissingBean(name = "concordatTccWithoutPreparing")
    static BeanPostProcessor concordatTccWithoutPreparing(TccMethods methods) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                if (bean instanceof DataSourceRegistry dataSources) {
                    dataSources.setPrepareOptional(methods::hasAny);
                }
                return bean;
            }
        };
    }

    @Bean
    TccRuntime concordatTccRuntime(ApplicationContext context, TccMethods methods) {
        return new TccRuntime(context, methods, () -> threadContext(context), () -> participation(context));
    }

    private static TccThreadContext threadContext(ApplicationContext context) {
        return new TccThreadContext(
                context.getClassLoader(),
                ContextPropagation.tccSources(context),
                PersistenceContexts.HIBERNATE ? HibernateTenant.install(context) : List.of());
    }

    private static TccRuntime.@Nullable ParticipantComponents participation(ApplicationContext context) {
        DataSourceVerifier verifier =
                context.getBeanProvider(DataSourceVerifier.class).getIfAvailable();
        if (verifier == null) {
            return null;
        }
        ConcordatProperties properties = context.getBean(ConcordatProperties.class);
        Identity identity = context.getBean(Identity.class);
        Clusters clusters = context.getBean(Clusters.class);
        return new TccRuntime.ParticipantComponents(
                context.getBean(Enlister.class),
                context.getBean(ResourceRegistry.class),
                new TccSchema(
                        identity.owner(),
                        properties.participant().createsSchema(),
                        verifier::afterSingletonsInstantiated),
                context.getBean(DeferredCallbacks.class),
                new PlaceholderBranches(clusters, context.getBean(PhaseTwo.class), identity.participant()),
                new BranchQueries(clusters, identity.participant()),
                properties.phaseTwo().poolSize(),
                context.getBean(FenceProperties.class).retention().orElse(null),
                context.getBean(PurgeProperties.class).participants(identity.participant()));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
    static class MeterConfiguration {

        @Bean
        TccMeters concordatTccMeters(TccRuntime runtime) {
            return new TccMeters(runtime);
        }
    }
}
