package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.context.IndependentPackages;
import dev.concordat.participant.internal.context.LocalTransactions;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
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

/** Lets Spring tell which local transactions it begins, suspends and ends, and which of them were declared as new. */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnClass(name = "org.springframework.transaction.TransactionExecutionListener")
@EnableConfigurationProperties(IndependentPackagesProperties.class)
class LocalTransactionsAutoConfiguration {

    /** Hibernate's SessionFactory is one of JPA's too. */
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
                    manager.addListener(new LocalTransactions(() -> takesPart(bean), queues, independent));
                }
                return bean;
            }
        };
    }

    /** One that does not show its DataSource may have any, unless it is one of messages or documents. */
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
}
