package dev.concordat.verification.tcc;

import dev.concordat.verification.site.SharedServers;
import jakarta.persistence.EntityManagerFactory;
import javax.sql.DataSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** Runs the entity cases with JPA on PostgreSQL. */
class JpaEntitiesIT extends EntityCases {

    JpaEntitiesIT() {
        super(SharedServers.shared().createDatabase("jpa_entities"), "jpa-entities", Beans.class);
    }

    @Override
    EntityManagerHolder open(EntityManagerFactory factory) {
        return new EntityManagerHolder(factory.createEntityManager());
    }

    @Import(JpaTransactionManager.class)
    static class Beans {
        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setPackagesToScan(TenantTicket.class.getPackageName());
            factory.setJpaPropertyMap(TenantTickets.settings());
            return factory;
        }
    }
}
