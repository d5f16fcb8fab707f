package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.SagaOperations;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.cluster.ClientFactory;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.idempotency.IdempotentTransactions;
import dev.concordat.participant.internal.feature.idempotency.KeysWithoutDatabase;
import dev.concordat.participant.internal.feature.listeners.ListenerFeature;
import dev.concordat.participant.internal.feature.lock.LockFeature;
import dev.concordat.participant.internal.feature.monitoring.Heartbeats;
import dev.concordat.participant.internal.feature.monitoring.RunningTransactions;
import dev.concordat.participant.internal.feature.monitoring.TransactionTimer;
import dev.concordat.participant.internal.feature.onephase.OnePhaseCommits;
import dev.concordat.participant.internal.feature.saga.CoordinatedSagaOperations;
import dev.concordat.participant.internal.feature.saga.Sagas;
import dev.concordat.participant.internal.feature.snapshot.SnapshotReader;
import dev.concordat.participant.internal.jdbc.datasource.EnlistmentStatus;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.spring.annotation.GlobalTransactionalAdvisor;
import dev.concordat.participant.internal.spring.annotation.GlobalTransactionalPostProcessor;
import dev.concordat.participant.internal.spring.annotation.ToleratesRollbackPostProcessor;
import dev.concordat.participant.internal.spring.properties.CoordinatorServiceProperties;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.context.TransactionLocks;
import dev.concordat.participant.internal.transaction.demarcation.ApplicationRules;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeatures;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.initiator.CoordinatedTransactionTemplate;
import dev.concordat.participant.internal.transaction.initiator.IncompleteCommits;
import dev.concordat.participant.internal.transaction.initiator.Initiator;
import dev.concordat.participant.internal.transaction.initiator.InitiatorSettings;
import dev.concordat.participant.internal.transaction.initiator.OwnBranches;
import dev.concordat.participant.internal.transaction.initiator.UnconfiguredTransactionTemplate;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.function.SingletonSupplier;

/** Auto-configures the initiator, which needs neither a database nor a web server. */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@EnableConfigurationProperties(ConcordatProperties.class)
@Import({
    ScopeConfiguration.class,
    OnePhaseConfiguration.class,
    DiscoveryConfiguration.class,
    LockConfiguration.class,
    ClustersConfiguration.class,
    SnapshotConfiguration.class,
    IdempotencyConfiguration.class,
    ListenersConfiguration.class,
    MonitoringConfiguration.class
})
class ConcordatAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    Identity concordatIdentity(
            ConcordatProperties properties,
            Environment environment,
            ObjectProvider<EnlistmentStatus> enlistmentStatus) {
        return IdentitySettings.of(
                properties,
                environment.getProperty("spring.application.name"),
                () -> hasNoParticipatingDatabase(enlistmentStatus));
    }

    /** Whether all databases are embedded, as in the application's own tests. */
    private static boolean hasNoParticipatingDatabase(ObjectProvider<EnlistmentStatus> enlistmentStatus) {
        EnlistmentStatus status = enlistmentStatus.getIfAvailable();
        return status != null && status.hasNoParticipatingDatabase();
    }

    /** Lazy, because the client is not needed if no database can participate and no coordinator is configured. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    CoordinatorClient concordatCoordinatorClient(ClientFactory clients, ConcordatProperties properties) {
        return clients.createDefault(properties.clusterId());
    }

    @Bean
    @ConditionalOnMissingBean(name = "concordatExposureCheck")
    SmartInitializingSingleton concordatExposureCheck(
            Signatures signatures, CoordinatorServiceProperties service, ConcordatProperties properties) {
        return () -> SignatureConfiguration.warnIfExposed(
                signatures, service.isSet(), properties.coordinator().urls());
    }

    @Bean
    @ConditionalOnMissingBean
    IncompleteCommits concordatIncompleteCommits() {
        return new IncompleteCommits(System::nanoTime);
    }

    @Bean
    @ConditionalOnMissingBean
    TransactionTimer concordatTransactionTimer() {
        return new TransactionTimer();
    }

    /** A repeated call must not begin a saga or wait for locks, and a saga must exist before it can hold them. */
    @Bean
    @ConditionalOnMissingBean
    TransactionFeatures concordatFeatures(
            SnapshotReader snapshots,
            ObjectProvider<IdempotentTransactions> keys,
            Clusters clusters,
            Identity identity,
            TransactionLocks locks,
            ListenerFeature listeners,
            OnePhaseCommits onePhase,
            RunningTransactions running,
            TransactionTimer timer,
            Heartbeats heartbeats) {
        return TransactionFeatures.of(
                snapshots,
                Objects.requireNonNullElseGet(keys.getIfAvailable(), KeysWithoutDatabase::new),
                new Sagas(clusters, identity.participant(), locks, heartbeats.timeout()),
                timer,
                new LockFeature(locks),
                listeners,
                onePhase,
                running,
                heartbeats);
    }

    @Bean
    @ConditionalOnMissingBean
    SagaOperations concordatSagaOperations(Clusters clusters, Identity identity) {
        return new CoordinatedSagaOperations(clusters, identity.participant());
    }

    @Bean
    @ConditionalOnMissingBean
    GlobalTransactionTemplate globalTransactionTemplate(
            Clusters clusters,
            CoordinatorServiceProperties service,
            ConcordatProperties properties,
            Identity identity,
            ObjectProvider<EnlistmentStatus> enlistmentStatus,
            ObjectProvider<PlatformTransactionManager> managers,
            IncompleteCommits incomplete,
            ObjectProvider<OwnBranches> ownBranches,
            ContextlessWork contextless,
            ScopePolicy policy,
            ObjectProvider<TransactionAttributeSource> attributeSources,
            TransactionFeatures features) {
        if (identity.missingSetting() != null) {
            return new UnconfiguredTransactionTemplate(identity.missingSetting());
        }
        if (properties.coordinator().urls().isEmpty()
                && !service.isSet()
                && hasNoParticipatingDatabase(enlistmentStatus)) {
            return new UnconfiguredTransactionTemplate("No coordinator is configured. Set concordat.coordinator.urls.");
        }
        // Creating the client validates its settings, which must not wait for the first commit.
        clusters.defaultCluster().client();
        Initiator initiator = new Initiator(
                clusters,
                new InitiatorSettings(
                        identity.participant(),
                        properties.timeout(),
                        properties.coordinator().decisionBudget(),
                        properties.coordinator().abortBudget(),
                        properties.awaitCompletion()),
                incomplete,
                SingletonSupplier.of(() -> ownBranches.getIfAvailable(() -> OwnBranches.NONE))::obtain);
        return new CoordinatedTransactionTemplate(
                initiator,
                features,
                () -> managers.stream().toList(),
                policy,
                contextless,
                new ApplicationRules(() -> attributeSources.stream().toList()));
    }

    @Bean
    @ConditionalOnMissingBean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static GlobalTransactionalAdvisor globalTransactionalAdvisor(ObjectProvider<GlobalTransactionTemplate> template) {
        return new GlobalTransactionalAdvisor(template::getObject);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static GlobalTransactionalPostProcessor globalTransactionalPostProcessor(
            ObjectProvider<GlobalTransactionalAdvisor> advisor) {
        return new GlobalTransactionalPostProcessor(advisor::getObject);
    }

    @Bean
    static ToleratesRollbackPostProcessor concordatToleratesRollbackPostProcessor() {
        return new ToleratesRollbackPostProcessor();
    }

    @Bean
    @ConditionalOnMissingBean
    OutgoingCalls concordatOutgoingCalls(ConcordatProperties properties) {
        ConcordatProperties.Propagation propagation = properties.propagation();
        return new OutgoingCalls(new PropagationHosts(propagation.hosts(), propagation.excludedHosts()));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ClientHttpRequestInterceptor.class)
    static class PropagationConfiguration {

        @Bean
        @ConditionalOnMissingBean
        BranchPropagationInterceptor branchPropagationInterceptor(OutgoingCalls calls) {
            return new BranchPropagationInterceptor(calls);
        }
    }
}
