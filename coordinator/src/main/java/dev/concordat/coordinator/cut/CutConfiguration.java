package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.log.CommitGate;
import dev.concordat.coordinator.log.LeaderRelay;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.SharedRelay;
import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.observability.CoordinatorMetric;
import dev.concordat.coordinator.rest.ClusterId;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.CutOrders;
import dev.concordat.coordinator.runtime.DelayedDeliveries;
import dev.concordat.coordinator.runtime.PendingAcknowledgements;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Wires cuts. */
@Configuration(proxyBeanMethods = false)
class CutConfiguration {

    @Bean
    CutRunner.Deliveries cutDeliveries(
            CutOrders orders, PendingAcknowledgements acknowledgements, DelayedDeliveries delayed) {
        return new CutRunner.Deliveries(orders, acknowledgements, delayed::releaseAll);
    }

    @Bean
    CutRunner cutRunner(
            ClusterId cluster,
            ReplicatedLog log,
            AppliedFeed feed,
            CommitGate gate,
            CutRunner.Deliveries deliveries,
            MeterRegistry meters) {
        Timer pauses = Timer.builder(CoordinatorMetric.CUT_PAUSE.getName())
                .description(CoordinatorMetric.CUT_PAUSE.description())
                .register(meters);
        CutRunner runner = new CutRunner(cluster.value(), log, feed, gate, deliveries, pauses);
        feed.subscribe(runner);
        Gauge.builder(CoordinatorMetric.CUTS_OPEN.getName(), runner, CutRunner::openCount)
                .description(CoordinatorMetric.CUTS_OPEN.description())
                .register(meters);
        return runner;
    }

    @Bean
    CutRelay cutRelay(CutRunner runner, SharedRelay shared) {
        LeaderRelay relay = shared.of(SharedRelay.Topic.CUTS);
        CutRelay cuts = new CutRelay(runner, relay);
        relay.serve(cuts::serve);
        return cuts;
    }

    /** Opens the gate at shutdown too, because no further step would. */
    @Bean
    AutoCloseable cutLoop(CutRunner runner, CommitGate gate) {
        Loop loop = Loop.start(Thread.ofPlatform().daemon().name("cuts"), runner::step, runner::recover);
        return () -> {
            loop.close();
            gate.open();
        };
    }
}
