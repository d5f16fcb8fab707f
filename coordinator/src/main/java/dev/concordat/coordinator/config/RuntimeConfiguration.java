package dev.concordat.coordinator.config;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.health.OldGeneration;
import dev.concordat.coordinator.log.CommitGate;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.SharedRelay;
import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.runtime.AdmissionLimiter;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.CompletionWatch;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.DeliveryWatch;
import dev.concordat.coordinator.runtime.GatedProposer;
import dev.concordat.coordinator.runtime.GroupCommit;
import dev.concordat.coordinator.runtime.LockRequestLimiter;
import dev.concordat.coordinator.runtime.LockService;
import dev.concordat.coordinator.runtime.LockWatch;
import dev.concordat.coordinator.runtime.LogAccess;
import dev.concordat.coordinator.runtime.OpenTransactionTracker;
import dev.concordat.coordinator.runtime.OrphanedBranches;
import dev.concordat.coordinator.runtime.PolicyAdoption;
import dev.concordat.coordinator.runtime.PollMode;
import dev.concordat.coordinator.runtime.Polls;
import dev.concordat.coordinator.runtime.Proposer;
import dev.concordat.coordinator.runtime.SagaLimits;
import dev.concordat.coordinator.runtime.SharedOrphanedBranches;
import dev.concordat.coordinator.runtime.TransactionAdmission;
import dev.concordat.coordinator.runtime.VotingRound;
import java.time.Duration;
import java.time.InstantSource;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;

/** Wires the runtime components between the API and the log. */
@Configuration(proxyBeanMethods = false)
class RuntimeConfiguration {

    /** Outlasts an election. */
    private static final Duration LOG_TIMEOUT = Duration.ofSeconds(4);

    /**
     * High enough for other transactions to continue while a million wait for an unavailable participant. Each takes
     * about a kilobyte; low memory is a separate limit.
     */
    private static final int MAX_UNFINISHED = 2_000_000;

    @Bean
    Proposer proposer(ReplicatedLog log, CommitGate gate, AdmissionLimiter admissionLimiter) {
        return new GatedProposer(
                new GroupCommit(
                        log,
                        task -> Thread.ofVirtual().name("gather").start(task),
                        admissionLimiter::hasAtMostOneRequest),
                gate);
    }

    @Bean
    LogAccess logAccess(ReplicatedLog log, Proposer proposer) {
        return new LogAccess(log, proposer, LOG_TIMEOUT);
    }

    @Bean
    CompletionWatch completionWatch(ReplicatedLog log, AppliedFeed feed) {
        CompletionWatch watch = new CompletionWatch(log::applied, log::hasForwardedRequests);
        feed.subscribe(watch);
        return watch;
    }

    @Bean
    DeliveryWatch deliveryWatch(AdmissionLimiter admissionLimiter, AppliedFeed feed) {
        DeliveryWatch watch = new DeliveryWatch(admissionLimiter);
        feed.subscribe(watch);
        return watch;
    }

    @Bean
    PolicyAdoption policyAdoption(NodeSettings settings, Proposer proposer, AppliedFeed feed) {
        PolicyAdoption adoption = new PolicyAdoption(settings.policy(), proposer);
        feed.subscribe(adoption);
        return adoption;
    }

    @Bean
    SagaLimits sagaLimits(NodeSettings settings) {
        return new SagaLimits(settings.maxSagaLifetime());
    }

    @Bean
    AdmissionLimiter workload() {
        return new AdmissionLimiter();
    }

    @Bean
    TransactionAdmission transactionAdmission(NodeVitals vitals, AdmissionLimiter admissionLimiter) {
        return new TransactionAdmission(MAX_UNFINISHED, vitals, admissionLimiter);
    }

    @Bean
    LockWatch lockWatch(ReplicatedLog log, AppliedFeed feed) {
        LockWatch watch = new LockWatch(log::applied);
        feed.subscribe(watch);
        return watch;
    }

    @Bean
    ApplicationListener<ContextClosedEvent> endOfLockWaits(LockWatch watch) {
        return closed -> watch.stop();
    }

    @Bean
    LockService lockService(
            LogAccess log,
            LockWatch watch,
            TransactionAdmission admission,
            InstantSource clock,
            Polls polls,
            PollMode pollMode,
            NodeSettings settings) {
        return new LockService(
                log,
                watch,
                admission,
                clock,
                new LockRequestLimiter(
                        new OldGeneration().maxBytes(), () -> polls.openCount() / pollMode.pollsPerRequest()),
                settings.maxLockTtl());
    }

    /** Exposes the tracker that the API, the console and the meters share. */
    @Bean
    OpenTransactionTracker openTransactionTracker(Coordinator coordinator) {
        return coordinator.openTransactions();
    }

    @Bean
    OrphanedBranches orphanedBranches(Coordinator coordinator) {
        return coordinator.orphans();
    }

    @Bean
    SharedOrphanedBranches sharedOrphanedBranches(
            OrphanedBranches local, ReplicatedLog log, SharedRelay relay, AppliedFeed feed) {
        return new SharedOrphanedBranches(local, log, relay.of(SharedRelay.Topic.UNLISTED), feed::isLeader);
    }

    @Bean(destroyMethod = "close")
    Loop orphanedBranchSender(SharedOrphanedBranches shared) {
        return Loop.every(Duration.ofSeconds(1), "unlisted-branches", shared::sendToLeader);
    }

    @Bean
    Coordinator coordinator(
            LogAccess log,
            Proposer proposer,
            VotingRound voting,
            CompletionWatch completions,
            InstantSource clock,
            TransactionAdmission admission) {
        return new Coordinator(log, proposer, voting, completions, clock, admission);
    }
}
