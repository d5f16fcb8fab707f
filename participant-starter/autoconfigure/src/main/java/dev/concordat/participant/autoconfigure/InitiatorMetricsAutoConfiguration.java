package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.micrometer.ParticipantMetric;
import dev.concordat.participant.internal.feature.monitoring.TransactionTimer;
import dev.concordat.participant.internal.feature.onephase.OnePhaseCommits;
import dev.concordat.participant.internal.feature.snapshot.SnapshotOrders;
import dev.concordat.participant.internal.feature.snapshot.SnapshotReader;
import dev.concordat.participant.internal.transaction.branch.OnePhaseOutcome;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.initiator.IncompleteCommits;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Registers the meters of an initiator, which need no database. */
@AutoConfiguration(after = ConcordatAutoConfiguration.class)
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean(IncompleteCommits.class)
class InitiatorMetricsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "concordatInitiatorMeters")
    MeterBinder concordatInitiatorMeters(IncompleteCommits commits) {
        ParticipantMetric metric = ParticipantMetric.INCOMPLETE_COMMITS;
        return registry -> commits.addListener(participant ->
                metric.counter(registry, "participant", participant).increment());
    }

    @Bean
    @ConditionalOnMissingBean(name = "concordatTransactionMeters")
    MeterBinder concordatTransactionMeters(ObjectProvider<TransactionTimer> timer) {
        return registry ->
                timer.ifAvailable(bean -> bean.addListener((name, outcome, duration) -> ParticipantMetric.TRANSACTIONS
                        .timer(registry, "name", name, "outcome", outcome)
                        .record(duration)));
    }

    @Bean
    @ConditionalOnMissingBean(name = "concordatContextlessWorkMeters")
    MeterBinder concordatContextlessWorkMeters(ObjectProvider<ContextlessWork> work) {
        ParticipantMetric metric = ParticipantMetric.CONTEXTLESS_WORK;
        return registry -> work.ifAvailable(bean -> metric.count(registry, bean, ContextlessWork::count));
    }

    @Bean
    @ConditionalOnMissingBean(name = "concordatSignatureMeters")
    MeterBinder concordatSignatureMeters(ObjectProvider<Signatures> signatures) {
        return registry -> signatures.ifAvailable(bean -> {
            ParticipantMetric.UNSIGNED_CALLS.count(registry, bean, Signatures::acceptedUnsignedCount);
            ParticipantMetric.REFUSED_SIGNATURES.count(registry, bean, Signatures::refusedCount);
        });
    }

    @Bean
    @ConditionalOnFlag("concordat.one-phase-commit")
    @ConditionalOnMissingBean(name = "concordatOnePhaseMeters")
    MeterBinder concordatOnePhaseMeters(OnePhaseCommits commits) {
        ParticipantMetric metric = ParticipantMetric.ONE_PHASE_COMMITS;
        return registry -> {
            for (OnePhaseOutcome outcome : OnePhaseOutcome.values()) {
                FunctionCounter.builder(metric.getName(), commits, source -> source.count(outcome))
                        .description(metric.description())
                        .tag("outcome", outcome.name().toLowerCase(Locale.ROOT))
                        .register(registry);
            }
        };
    }

    @Bean
    @ConditionalOnMissingBean(name = "concordatSnapshotMeters")
    MeterBinder concordatSnapshotMeters(ObjectProvider<SnapshotReader> reader, ObjectProvider<SnapshotOrders> orders) {
        ParticipantMetric reads = ParticipantMetric.SNAPSHOT_READS;
        ParticipantMetric open = ParticipantMetric.SNAPSHOTS_OPEN;
        return registry -> {
            reader.ifAvailable(bean -> bean.addListener(
                    outcome -> reads.counter(registry, "outcome", outcome).increment()));
            orders.ifAvailable(bean -> open.gauge(registry, bean::openCount));
        };
    }
}
