package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.context.CallbackThreads;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.context.WaitReporter;
import dev.concordat.participant.internal.jdbc.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.BranchSettings;
import dev.concordat.participant.internal.jdbc.ConnectionMetadataCache;
import dev.concordat.participant.internal.jdbc.Databases;
import dev.concordat.participant.internal.jdbc.HeldTransactions;
import dev.concordat.participant.internal.jdbc.JdbcResource;
import dev.concordat.participant.internal.jdbc.OutsideWrites;
import dev.concordat.participant.internal.jdbc.SlotGate;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceExamination;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.DatabaseStart;
import dev.concordat.participant.internal.jdbc.datasource.EnlistingPostProcessor;
import dev.concordat.participant.internal.jdbc.datasource.EnlistmentStatus;
import dev.concordat.participant.internal.jdbc.datasource.Exclusions;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.internal.lifecycle.Identity;
import dev.concordat.participant.internal.lifecycle.ParticipantLifecycle;
import dev.concordat.participant.internal.resource.BranchResourceView;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** Auto-configures the participant: all beans that concern the databases. */
@AutoConfiguration(
        after = ConcordatAutoConfiguration.class,
        afterName = {NoDatabaseAutoConfiguration.BOOT_4_DATA_SOURCE, NoDatabaseAutoConfiguration.BOOT_3_DATA_SOURCE})
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@Conditional(OnDataSource.class)
@EnableConfigurationProperties(CallbackProperties.class)
@Import({ParticipantStartConfiguration.class, ResourceConfiguration.class})
class ParticipantAutoConfiguration {

    /** The default thread pool size of Tomcat and Jetty. */
    private static final int USUAL_THREADS = 200;

    @Bean
    static EnlistingPostProcessor concordatEnlistingPostProcessor(
            BeanFactory beans,
            Environment environment,
            ObjectProvider<DataSourceRegistry> arrivals,
            ObjectProvider<BranchSettings> settings,
            ObjectProvider<Databases> databases,
            ObjectProvider<DeferredCallbacks> callbacks,
            ObjectProvider<OutsideWrites> outside,
            EnlistmentStatus takingPart) {
        return new EnlistingPostProcessor(
                beans,
                Exclusions.of(environment),
                arrivals::getObject,
                new BranchEnlistment(
                        settings::getObject,
                        databases::getObject,
                        callbacks::getObject,
                        outside::getObject,
                        IndependentPackagesProperties.read(environment)),
                takingPart);
    }

    @Bean
    @ConditionalOnMissingBean
    BranchSettings concordatBranchSettings(ConcordatProperties properties, Identity identity, WaitReporter waits) {
        return new BranchSettings(
                identity.owner(),
                properties.participant().lockTimeout(),
                properties.participant().allowAutoCommitWrites(),
                properties.participant().prepare(),
                waits);
    }

    @Bean
    @ConditionalOnMissingBean
    CallbackThreads concordatCallbackThreads(CallbackProperties properties) {
        return new CallbackThreads(properties.threads(), properties.queue(), properties.shutdownPatience());
    }

    @Bean
    @ConditionalOnMissingBean
    DeferredCallbacks concordatDeferredCallbacks(CallbackThreads threads, CallbackProperties properties) {
        return new DeferredCallbacks(threads, properties.kept(), System::nanoTime);
    }

    /**
     * The metadata cache uses the JDBC driver, so it is not a bean: if all databases are embedded, the driver's classes
     * may be absent.
     */
    @Bean
    @ConditionalOnBean(BranchResourceView.class)
    Databases concordatDatabases() {
        return new Databases(new ConnectionMetadataCache());
    }

    /** One gate for all databases, because the databases of a server share its slots. */
    @Bean
    @ConditionalOnMissingBean
    SlotGate concordatSlotGate(ConcordatProperties properties, Environment environment) {
        int threads = environment.getProperty("server.tomcat.threads.max", Integer.class, USUAL_THREADS);
        return new SlotGate(new SlotGate.Bounds(
                properties.participant().slotReserve(),
                properties.participant().slotWait(),
                properties.recovery().timeoutWhenShort(),
                Math.max(1, threads / 4)));
    }

    @Bean
    DataSourceRegistry concordatDataSourceArrivals(
            ObjectProvider<Databases> databases,
            DatabaseStart start,
            Identity identity,
            DeferredCallbacks callbacks,
            SlotGate slots,
            ConcordatProperties properties,
            ObjectProvider<ParticipantLifecycle> lifecycle) {
        DataSourceRegistry arrivals = new DataSourceRegistry(
                databases.getIfAvailable(() -> new Databases(new ConnectionMetadataCache())),
                (phaseTwo, connections) -> new JdbcResource(
                        phaseTwo,
                        identity.owner(),
                        new JdbcFenceJournal(
                                phaseTwo,
                                identity.owner(),
                                properties.phaseTwo().lockTimeout()),
                        callbacks,
                        new HeldTransactions(
                                identity.life(), mostHeld(properties.participant(), connections), callbacks),
                        slots),
                (database, giveUp) -> start.begin(database, identity.owner(), giveUp),
                start::completeSchema,
                new DataSourceRegistry.Settings(
                        properties.phaseTwo().poolSize(),
                        properties.phaseTwo().patience().dividedBy(2),
                        slots,
                        properties.participant().maxSilence()));
        arrivals.contact().registerBy(cluster -> lifecycle.getObject().beforeFirstBranch(cluster));
        return arrivals;
    }

    /** Always leaves one connection for new calls, so a pool of one connection holds no transaction open. */
    private static int mostHeld(ConcordatProperties.Participant participant, int connections) {
        Integer most = participant.maxHeld();
        return Math.min(connections - 1, most == null ? Math.max(1, connections / 2) : most);
    }

    @Bean
    DataSourceExamination concordatDataSourceExamination(
            ConfigurableListableBeanFactory beans, Environment environment, DataSourceRegistry arrivals) {
        return new DataSourceExamination(beans, Exclusions.of(environment), arrivals);
    }
}
