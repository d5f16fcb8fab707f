package dev.concordat.coordinator.config;

import dev.concordat.coordinator.cluster.ClusterName;
import dev.concordat.coordinator.health.HeapMonitor;
import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.health.OldGeneration;
import dev.concordat.coordinator.history.HistoryQueue;
import dev.concordat.coordinator.log.ClusterMembership;
import dev.concordat.coordinator.log.CommitGate;
import dev.concordat.coordinator.log.LogObserver;
import dev.concordat.coordinator.log.ProcessHalt;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.SharedRelay;
import dev.concordat.coordinator.log.raft.ClusterClock;
import dev.concordat.coordinator.log.raft.RaftOptions;
import dev.concordat.coordinator.log.raft.RatisLog;
import dev.concordat.coordinator.observability.MeteredLog;
import dev.concordat.coordinator.runtime.AppliedFeed;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Opens this node's log. Listeners may subscribe later, because the feed brings them up to date. */
@Configuration(proxyBeanMethods = false)
class LogConfiguration {

    @Bean
    AppliedFeed appliedFeed() {
        return new AppliedFeed();
    }

    @Bean
    ClusterName clusterName(NodeSettings settings, ConcordatProperties properties) {
        int generation = properties.raft().generation();
        if (generation < 1) {
            throw new InvalidConfigurationException(
                    "concordat.raft.generation", "it is " + generation, "The first generation of a cluster is 1");
        }
        return new ClusterName(settings.cluster(), generation);
    }

    @Bean
    StartupRestore restore(ConcordatProperties properties, InstantSource clock) {
        return new StartupRestore(properties, clock);
    }

    @Bean
    NodeVitals nodeVitals(ObjectProvider<HeapMonitor.HeapProbe> heap) {
        return new NodeVitals(heap.getIfAvailable(OldGeneration::new));
    }

    @Bean(destroyMethod = "close")
    DataDirectory dataDirectory(NodeSettings settings) {
        return DataDirectory.acquire(settings.dataDir());
    }

    @Bean(destroyMethod = "close")
    OpenedLog openedLog(
            NodeSettings settings,
            ClusterName name,
            DataDirectory directory,
            AppliedFeed feed,
            NodeVitals vitals,
            ClusterClock clock,
            ObjectProvider<HistoryQueue> history,
            StartupRestore startupRestore,
            ConfiguredSslBundles bundles,
            ServerProperties server,
            ObjectProvider<ProcessHalt> haltProvider) {
        ProcessHalt halt = haltProvider.getIfAvailable(ProcessHalt::new);
        halt.useDirectory(directory.path());
        PortCheck.check(server);
        settings.members().stream()
                .filter(member -> member.node().equals(settings.node()))
                .forEach(PortCheck::check);
        RaftOptions options = RaftOptions.of(
                        settings.node(), name.logName(), directory.path(), settings.members(), settings.joining())
                .withTiming(RaftOptions.Timing.withElectionTimeout(settings.electionTimeout()))
                .withMinFreeBytes(settings.minFreeBytes())
                .withClock(clock)
                .withTls(bundles.members());
        startupRestore.run(options);
        FeatureLevelFile level = new FeatureLevelFile(directory.path());
        level.check();
        List<LogObserver> observers =
                Stream.concat(Stream.of(feed, level), history.stream()).toList();
        RatisLog log = RatisLog.open(options, observers, vitals, halt);
        DataPermissions.restrict(directory.path());
        return new OpenedLog(log);
    }

    /** Holds the open log, from which the beans for its interfaces are derived. */
    record OpenedLog(RatisLog log) implements AutoCloseable {
        @Override
        public void close() {
            log.close();
        }
    }

    @Bean(destroyMethod = "")
    ReplicatedLog replicatedLog(OpenedLog opened, MeterRegistry registry) {
        return new MeteredLog(opened.log(), registry);
    }

    @Bean
    CommitGate commitGate(OpenedLog opened) {
        return opened.log().gate();
    }

    @Bean
    SharedRelay sharedRelay(OpenedLog opened) {
        return new SharedRelay(opened.log().relay());
    }

    @Bean
    ClusterMembership clusterMembership(OpenedLog opened) {
        return opened.log().membership();
    }
}
