package dev.concordat.verification.tickets.billing;

import dev.concordat.verification.tickets.Tenants;
import jakarta.persistence.EntityManagerFactory;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.jpa.EntityManagerFactoryBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.web.servlet.handler.MappedInterceptor;

/** A second persistence unit, which is also open in the view. */
@Configuration(proxyBeanMethods = false)
@EnableJpaRepositories(entityManagerFactoryRef = "billingEntities", transactionManagerRef = "billing")
class BillingConfiguration {

    @Bean(defaultCandidate = false)
    LocalContainerEntityManagerFactoryBean billingEntities(
            EntityManagerFactoryBuilder builder, @Qualifier("warehouse") DataSource database) {
        return builder.dataSource(database)
                .packages(Payment.class)
                .persistenceUnit("billing")
                .properties(Tenants.hibernateProperties())
                .build();
    }

    @Bean(defaultCandidate = false)
    JpaTransactionManager billing(@Qualifier("billingEntities") EntityManagerFactory entities) {
        return new JpaTransactionManager(entities);
    }

    @Bean
    MappedInterceptor billingInView(@Qualifier("billingEntities") EntityManagerFactory entities) {
        OpenEntityManagerInViewInterceptor interceptor = new OpenEntityManagerInViewInterceptor();
        interceptor.setEntityManagerFactory(entities);
        return new MappedInterceptor(null, interceptor);
    }
}
