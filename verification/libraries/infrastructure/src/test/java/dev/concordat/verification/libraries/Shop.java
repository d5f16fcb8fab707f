package dev.concordat.verification.libraries;

import org.javers.core.Javers;
import org.javers.repository.sql.DialectName;
import org.javers.repository.sql.SqlRepositoryBuilder;
import org.javers.spring.jpa.JpaHibernateConnectionProvider;
import org.javers.spring.jpa.TransactionalJpaJaversBuilder;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.PlatformTransactionManager;

/** The application under test. */
@SpringBootApplication
@EnableCaching
@Import(JpaHibernateConnectionProvider.class)
class Shop {

    @Bean
    CacheManager cacheManager() {
        return new ConcurrentMapCacheManager();
    }

    @Bean
    Javers javers(JpaHibernateConnectionProvider connections, PlatformTransactionManager manager) {
        return TransactionalJpaJaversBuilder.javers()
                .withTxManager(manager)
                .registerJaversRepository(SqlRepositoryBuilder.sqlRepository()
                        .withConnectionProvider(connections)
                        .withDialect(DialectName.POSTGRES)
                        .build())
                .build();
    }
}
