package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.jpa.IndependentSessionListener;
import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.connection.SharedJpaConnections;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceChain;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceFinder;
import dev.concordat.participant.internal.spring.annotation.AnnotationVerifier;
import dev.concordat.participant.internal.spring.annotation.RequiresNewPostProcessor;
import dev.concordat.participant.internal.spring.properties.IndependentPackagesProperties;
import dev.concordat.participant.internal.spring.properties.MissingTransactionalProperties;
import dev.concordat.participant.internal.spring.properties.RequiresNewProperties;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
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
@EnableConfigurationProperties({IndependentPackagesProperties.class, RequiresNewProperties.class})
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
                    boolean defersStatements = !(bean instanceof DataSourceTransactionManager);
                    if (defersStatements) {
                        manager.addListener(new SharedJpaConnections(independent));
                    }
                    manager.addListener(new LocalTransactions(() -> participates(bean), defersStatements, independent));
                    if (defersStatements
                            && PersistenceContexts.HIBERNATE
                            && bean instanceof ResourceTransactionManager resourceManager) {
                        manager.addListener(new IndependentSessionListener(resourceManager));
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
    private static boolean participates(Object manager) {
        List<DataSource> dataSources = DataSourceFinder.of(manager);
        return dataSources.isEmpty()
                ? !managesNonJdbcResource(manager)
                : dataSources.stream().anyMatch(DataSourceChain::enlists);
    }

    private static boolean managesNonJdbcResource(Object manager) {
        return manager instanceof ResourceTransactionManager resourceManager
                && !(resourceManager.getResourceFactory() instanceof DataSource)
                && !(JPA_IS_PRESENT && resourceManager.getResourceFactory() instanceof EntityManagerFactory);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static RequiresNewPostProcessor concordatRequiresNew() {
        return new RequiresNewPostProcessor();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationVerifier concordatAnnotationPlacement(
            ConfigurableListableBeanFactory beans, Environment environment) {
        return new AnnotationVerifier(
                beans,
                MissingTransactionalProperties.read(environment).missingTransactional()
                        == MissingTransactionalProperties.Mode.REJECT);
    }
}
