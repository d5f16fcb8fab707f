package dev.concordat.verification.tcc;

import dev.concordat.verification.support.MySqlServer;
import jakarta.persistence.EntityManagerFactory;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.springframework.context.annotation.Bean;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.hibernate.HibernateTransactionManager;
import org.springframework.orm.jpa.hibernate.LocalSessionFactoryBean;
import org.springframework.orm.jpa.hibernate.SessionHolder;

/** Runs the entity cases with plain Hibernate on MariaDB. */
@Tag("slow")
class HibernateEntitiesIT extends EntityCases {

    HibernateEntitiesIT() {
        super(MySqlServer.shared().createDatabase(), "hibernate-entities", Beans.class);
    }

    @Override
    EntityManagerHolder open(EntityManagerFactory factory) {
        return new SessionHolder(factory.unwrap(SessionFactory.class).openSession());
    }

    static class Beans {
        @Bean
        LocalSessionFactoryBean sessionFactory(DataSource dataSource) {
            LocalSessionFactoryBean factory = new LocalSessionFactoryBean();
            factory.setDataSource(dataSource);
            factory.setAnnotatedClasses(TenantTicket.class);
            factory.getHibernateProperties().putAll(TenantTickets.settings());
            return factory;
        }

        @Bean
        HibernateTransactionManager transactionManager(SessionFactory factory) {
            return new HibernateTransactionManager(factory);
        }
    }
}
