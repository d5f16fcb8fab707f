package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.context.IndependentPackages;
import dev.concordat.participant.internal.context.IndependentSessionListener;
import dev.concordat.participant.internal.context.LocalTransactions;
import dev.concordat.participant.internal.context.PersistenceContexts;
import dev.concordat.participant.internal.initiator.AnnotationPlacement;
import dev.concordat.participant.internal.initiator.RequiresNewPostProcessor;
import dev.concordat.participant.internal.jdbc.SharedJpaConnections;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceChain;
import dev.concordat.participant.internal.jdbc.datasource.HeldDataSources;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.util.ClassUtils;

/**
 * Registers the hooks that track which local transactions Spring begins, suspends and completes, and which of them are
 * declared {@code REQUIRES_NEW}.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnClass(name = "org.springframework.transaction.TransactionExecutionListener")
@EnableConfigurationProperties(IndependentPackagesProperties.class)
class LocalTransactionsAutoConfiguration {

    /** The JPA check also covers Hibernate's SessionFactory, which is an EntityManagerFactory. */
    private static final boolean JPA_IS_PRESENT = ClassUtils.isPresent(
            "jakarta.persistence.EntityManagerFactory", LocalTransactionsAutoConfiguration.class.getClassLoader());

    @Bean
    static BeanPostProcessor concordatLocalTransactions(Environment environment) {
        IndependentPackages independent = IndependentPackagesProperties.read(environment);
        return new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                if (bean instanceof ConfigurableTransactionManager manager) {
                    boolean queues = !(bean instanceof DataSourceTransactionManager);
                    if (queues) {
                        manager.addListener(new SharedJpaConnections(independent));
                    }
                    manager.addListener(new LocalTransactions(() -> takesPart(bean), queues, independent));
                    if (queues
                            && PersistenceContexts.HIBERNATE
                            && bean instanceof ResourceTransactionManager ofResource) {
                        manager.addListener(new IndependentSessionListener(ofResource));
                    }
                }
                return bean;
            }
        };
    }

    /**
     * A manager that does not expose its DataSource is assumed to participate, unless it manages another kind of
     * resource, such as a message broker or a document store.
     */
    private static boolean takesPart(Object manager) {
        List<DataSource> known = HeldDataSources.of(manager);
        return known.isEmpty() ? !isOfAnotherKind(manager) : known.stream().anyMatch(DataSourceChain::enlists);
    }

    private static boolean isOfAnotherKind(Object manager) {
        return manager instanceof ResourceTransactionManager ofResource
                && !(ofResource.getResourceFactory() instanceof DataSource)
                && !(JPA_IS_PRESENT && ofResource.getResourceFactory() instanceof EntityManagerFactory);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static RequiresNewPostProcessor concordatRequiresNew() {
        return new RequiresNewPostProcessor();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationPlacement concordatAnnotationPlacement(ConfigurableListableBeanFactory beans) {
        return new AnnotationPlacement(beans);
    }
}
