package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.feature.snapshot.SnapshotDecorator;
import dev.concordat.participant.internal.feature.snapshot.SnapshotLookup;
import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.BranchSettings;
import dev.concordat.participant.internal.jdbc.connection.IncrementerPostProcessor;
import dev.concordat.participant.internal.jdbc.connection.OutsideWrites;
import dev.concordat.participant.internal.jdbc.conversation.HeldLimits;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceVerifier;
import dev.concordat.participant.internal.jdbc.datasource.DatabaseInitializer;
import dev.concordat.participant.internal.jdbc.datasource.EnlistingPostProcessor;
import dev.concordat.participant.internal.jdbc.datasource.EnlistmentStatus;
import dev.concordat.participant.internal.jdbc.datasource.Exclusions;
import dev.concordat.participant.internal.jdbc.datasource.OnDataSourceCondition;
import dev.concordat.participant.internal.jdbc.datasource.StaticFactoryBeans;
import dev.concordat.participant.internal.jdbc.dialect.DurabilityPolicy;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.recovery.lifecycle.ParticipantLifecycle;
import dev.concordat.participant.internal.spring.properties.CallbackProperties;
import dev.concordat.participant.internal.spring.properties.DeadlockProperties;
import dev.concordat.participant.internal.spring.properties.DurabilityProperties;
import dev.concordat.participant.internal.spring.properties.IndependentPackagesProperties;
import dev.concordat.participant.internal.spring.properties.SessionSettingsProperties;
import dev.concordat.participant.internal.transaction.context.CallbackThreads;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** Auto-configures the participant: all beans that concern the databases. */
@AutoConfiguration(
        after = ConcordatAutoConfiguration.class,
        afterName = {NoDatabaseAutoConfiguration.BOOT_4_DATA_SOURCE, NoDatabaseAutoConfiguration.BOOT_3_DATA_SOURCE})
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@Conditional(OnDataSourceCondition.class)
@EnableConfigurationProperties({CallbackProperties.class, DurabilityProperties.class})
@Import({ParticipantStartConfiguration.class, ResourceConfiguration.class, DynamicDataSourceConfiguration.class})
class ParticipantAutoConfiguration {

    @Bean
    static StaticFactoryBeans concordatStaticFactoryBeans() {
        return new StaticFactoryBeans();
    }

    @Bean
    static EnlistingPostProcessor concordatEnlistingPostProcessor(
            BeanFactory beans,
            Environment environment,
            ObjectProvider<DataSourceRegistry> dataSources,
            ObjectProvider<BranchSettings> settings,
            ObjectProvider<Databases> databases,
            ObjectProvider<DeferredCallbacks> callbacks,
            ObjectProvider<OutsideWrites> outsideWrites,
            ObjectProvider<SnapshotLookup> snapshots,
            EnlistmentStatus enlistmentStatus) {
        IndependentPackages independent = IndependentPackagesProperties.read(environment);
        SessionSettingsProperties session = SessionSettingsProperties.read(environment);
        return new EnlistingPostProcessor(
                beans,
                Exclusions.of(environment),
                dataSources::getObject,
                new BranchEnlistment(
                                settings::getObject,
                                databases::getObject,
                                callbacks::getObject,
                                outsideWrites::getObject,
                                independent)
                        .decorateWith(new SnapshotDecorator(snapshots::getObject, independent))
                        .declareSettings(session.sessionSettings())
                        .ruleOutUndeclaredSettings(
                                session.undeclaredSessionSettings() == SessionSettingsProperties.Mode.NONE),
                enlistmentStatus);
    }

    @Bean
    @ConditionalOnMissingBean
    SnapshotLookup concordatSnapshotLookup(BranchSettings settings, Databases databases) {
        return new SnapshotLookup(settings.owner().participant(), databases.dialects());
    }

    @Bean
    @ConditionalOnMissingBean
    static IncrementerPostProcessor concordatIncrementerPostProcessor() {
        return new IncrementerPostProcessor();
    }

    @Bean
    @ConditionalOnMissingBean
    BranchSettings concordatBranchSettings(ConcordatProperties properties, Identity identity, WaitReporter waits) {
        return new BranchSettings(identity.owner(), properties.participant().lockTimeout(), waits);
    }

    @Bean
    @ConditionalOnMissingBean
    DeferredCallbacks concordatDeferredCallbacks(
            CallbackThreads threads, CallbackProperties properties, BeanFactory beans) {
        return new DeferredCallbacks(
                threads, ListenersConfiguration.threadLocals(beans), properties.kept(), System::nanoTime);
    }

    /**
     * The metadata cache uses the JDBC driver, so it is not a bean: if all databases are embedded, the driver's classes
     * may be absent.
     */
    @Bean
    Databases concordatDatabases() {
        return new Databases();
    }

    /** One gate for all databases, because the databases of a server share its slots. */
    @Bean
    @ConditionalOnMissingBean
    SlotAllocator concordatSlotGate(ConcordatProperties properties, Environment environment) {
        return new SlotAllocator(new SlotAllocator.Limits(
                properties.participant().slotReserve(),
                properties.participant().slotWait(),
                properties.recovery().timeoutWhenShort(),
                Math.max(1, serverThreads(environment) / 4)));
    }

    @Bean
    DataSourceRegistry concordatDataSourceArrivals(
            Databases databases,
            DatabaseInitializer start,
            Identity identity,
            DeferredCallbacks callbacks,
            SlotAllocator slots,
            ConcordatProperties properties,
            Environment environment,
            ObjectProvider<ParticipantLifecycle> lifecycle) {
        boolean detectsDeadlocks = DeadlockProperties.isSet(environment);
        DataSourceRegistry dataSources = new DataSourceRegistry(
                databases,
                (phaseTwo, connections) -> new JdbcResource(
                        phaseTwo,
                        identity.owner(),
                        new JdbcFenceJournal(
                                phaseTwo,
                                identity.owner(),
                                properties.phaseTwo().lockTimeout()),
                        callbacks,
                        new HeldTransactions(
                                identity.incarnation(),
                                HeldLimits.of(
                                        connections, properties.participant().maxHeld(), serverThreads(environment)),
                                callbacks),
                        slots),
                (database, cancelWork) -> start.begin(database, identity.owner(), cancelWork),
                database -> {
                    start.completeSchema(database);
                    if (detectsDeadlocks) {
                        database.resource()
                                .branches()
                                .store()
                                .enableDeadlockDetection(DeadlockProperties.isSetExplicitly(environment));
                    }
                },
                new DataSourceRegistry.Settings(
                        properties.phaseTwo().poolSize(),
                        properties.phaseTwo().patience().dividedBy(2),
                        slots,
                        properties.participant().maxSilence()));
        dataSources.contact().setRenewal(cluster -> lifecycle.getObject().beforeFirstBranch(cluster));
        DurabilityProperties durability = DurabilityProperties.read(environment);
        dataSources.setDurability(new DurabilityPolicy(
                durability.unflushedCommits() == DurabilityProperties.Mode.ALLOW,
                durability.asynchronousReplicas() == DurabilityProperties.Mode.ALLOW,
                durability.allowedBinaryLogReaders()));
        dataSources.setFencePostponement(start::shouldPostponeFence);
        dataSources.setSourceCheck(SessionSettingsProperties.read(environment).sourceCheck());
        return dataSources;
    }

    private static int serverThreads(Environment environment) {
        return environment.getProperty("server.tomcat.threads.max", Integer.class, HeldLimits.DEFAULT_THREADS);
    }

    /** It creates tables, so the migrations must have run, even with lazy initialization. */
    @Bean
    @DependsOnDatabaseInitialization
    DataSourceVerifier concordatDataSourceExamination(
            ConfigurableListableBeanFactory beans, Environment environment, DataSourceRegistry dataSources) {
        return new DataSourceVerifier(beans, Exclusions.of(environment), dataSources);
    }
}
