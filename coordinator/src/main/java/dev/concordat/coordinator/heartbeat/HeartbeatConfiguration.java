package dev.concordat.coordinator.heartbeat;

import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.SharedRelay;
import dev.concordat.coordinator.log.TypedRelay;
import dev.concordat.coordinator.observability.CoordinatorMetric;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.Proposer;
import dev.concordat.protocol.internal.HeartbeatReport.ReportedAborts;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.json.JsonMapper;

/** Wires the detection of silent initiators. */
@Configuration(proxyBeanMethods = false)
class HeartbeatConfiguration {

    private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(2);

    @Bean
    SilenceDetector silenceDetector(ReplicatedLog log, Proposer proposer, MeterRegistry meters) {
        SilenceDetector detector = new SilenceDetector(log, proposer);
        FunctionCounter.builder(CoordinatorMetric.SILENT_ABORTS.getName(), detector, SilenceDetector::abortCount)
                .description(CoordinatorMetric.SILENT_ABORTS.description())
                .register(meters);
        return detector;
    }

    @Bean
    HeartbeatRelay heartbeatRelay(ReplicatedLog log, SilenceDetector detector, SharedRelay shared, AppliedFeed feed) {
        return new HeartbeatRelay(
                log,
                new TypedRelay<>(
                        shared.of(SharedRelay.Topic.HEARTBEATS),
                        new TypedRelay.Format<>(
                                new JsonMapper(), RelayedReport.class, ReportedAborts.class, RELAY_TIMEOUT),
                        feed::isLeader,
                        detector::receive));
    }

    @Bean
    HeartbeatLoops heartbeatLoops(SilenceDetector detector, HeartbeatRelay relay) {
        return new HeartbeatLoops(detector, relay);
    }
}
