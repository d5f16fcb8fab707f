package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.integration.IntegrationLockRegistry;
import dev.concordat.participant.internal.adapter.shedlock.ShedLockProvider;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.lock.CoordinatorTimedLocks;
import dev.concordat.participant.internal.feature.lock.CoordinatorTransactionLocks;
import dev.concordat.participant.internal.feature.lock.CoordinatorWaitReporter;
import dev.concordat.participant.internal.feature.lock.LockClient;
import dev.concordat.participant.internal.feature.saga.SagaLocks;
import dev.concordat.participant.internal.jdbc.token.JdbcFencingTokens;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.recovery.lifecycle.LeaseTerms;
import dev.concordat.participant.internal.spring.properties.LockProperties;
import dev.concordat.participant.internal.transaction.context.TransactionLocks;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.FencingTokens;
import java.util.function.Supplier;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.function.SingletonSupplier;

/** Configures transaction locks and timed locks. No bean contacts a coordinator before its first use. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(LockProperties.class)
class LockConfiguration {

    @Bean
    @ConditionalOnMissingBean
    TransactionLocks concordatTransactionLocks(
            ObjectProvider<CoordinatorClient> coordinators,
            Clusters clusters,
            ObjectProvider<LeaseTerms> lease,
            Identity identity,
            LockProperties properties) {
        return identity.missingSetting() != null
                ? TransactionLocks.UNAVAILABLE
                : new SagaLocks(
                        new CoordinatorTransactionLocks(
                                client(coordinators), identity.participant(), properties.maxWait()),
                        clusters,
                        identity.participant(),
                        () -> lease.stream().anyMatch(terms -> terms.request() != null));
    }

    @Bean
    @ConditionalOnMissingBean(DistributedLocks.class)
    CoordinatorTimedLocks concordatDistributedLocks(ObjectProvider<Clusters> clusters, Identity identity) {
        return new CoordinatorTimedLocks(
                SingletonSupplier.of(() -> clusters.getObject())::obtain, identity.participant());
    }

    @Bean
    @ConditionalOnMissingBean
    WaitReporter concordatWaitReporter(ObjectProvider<CoordinatorClient> coordinators, Identity identity) {
        return new CoordinatorWaitReporter(client(coordinators), identity.participant());
    }

    /** Lazy, so that only applications that use it get its table. */
    @Bean
    @Lazy
    @DependsOnDatabaseInitialization
    @ConditionalOnMissingBean
    FencingTokens concordatFencingTokens(ObjectProvider<DataSource> dataSource, ConcordatProperties properties) {
        return new JdbcFencingTokens(
                dataSource.getObject(), properties.participant().createsSchema());
    }

    private static Supplier<LockClient> client(ObjectProvider<CoordinatorClient> coordinators) {
        return SingletonSupplier.of(() -> new LockClient(coordinators.getObject()))::obtain;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockProvider.class)
    @ConditionalOnMissingBean(DistributedLocks.class)
    static class ShedLockConfiguration {

        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        ShedLockProvider concordatLockProvider(
                CoordinatorTimedLocks locks, LockProperties properties, Identity identity) {
            return new ShedLockProvider(
                    locks,
                    switch (properties.schedulerScope()) {
                        case SHARED -> "";
                        case SERVICE -> identity.participant().value() + ":";
                    });
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    @ConditionalOnMissingBean(DistributedLocks.class)
    static class IntegrationConfiguration {

        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        IntegrationLockRegistry concordatLockRegistry(CoordinatorTimedLocks locks, LockProperties properties) {
            return new IntegrationLockRegistry(locks, properties.ttl());
        }
    }
}
