package dev.concordat.coordinator.cut;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.concordat.coordinator.log.CommitGate;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.SharedRelay;
import dev.concordat.coordinator.log.TypedRelay;
import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.observability.CoordinatorMetric;
import dev.concordat.coordinator.rest.ClusterId;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.CutOrders;
import dev.concordat.coordinator.runtime.DelayedDeliveries;
import dev.concordat.coordinator.runtime.PendingAcknowledgements;
import dev.concordat.protocol.CutRequest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.json.JsonMapper;

/** Wires cuts. */
@Configuration(proxyBeanMethods = false)
class CutConfiguration {

    /** Small enough that a relayed request ends before the timeout of the relay's stream. */
    private static final Duration MARGIN = Duration.ofMillis(400);

    private static final Duration TIMEOUT =
            CutRequest.MAX_WAIT.plusMillis(CutPlan.TIMEOUT_MILLIS).plus(MARGIN);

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
        CoordinatorMetric.CUTS_OPEN.gauge(meters, runner::openCount);
        return runner;
    }

    @Bean
    TypedRelay<CutCall, CutCall.Response> cutRelay(CutRunner runner, SharedRelay shared, AppliedFeed feed) {
        JsonMapper json = JsonMapper.builder()
                .changeDefaultPropertyInclusion(always -> JsonInclude.Value.ALL_NON_NULL)
                .build();
        return new TypedRelay<>(
                shared.of(SharedRelay.Topic.CUTS),
                new TypedRelay.Format<>(json, CutCall.class, CutCall.Response.class, TIMEOUT.plus(MARGIN)),
                feed::isLeader,
                call -> runner.submit(call).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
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
