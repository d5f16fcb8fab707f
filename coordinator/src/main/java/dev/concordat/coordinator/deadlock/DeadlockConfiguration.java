package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.deadlock.DeadlockDetector.Findings;
import dev.concordat.coordinator.log.SharedRelay;
import dev.concordat.coordinator.log.TypedRelay;
import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.observability.CoordinatorMetric;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.LogAccess;
import dev.concordat.coordinator.security.AccessRules;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.HotCall;
import dev.concordat.protocol.WaitsRequest;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.UUID;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.json.JsonMapper;

/** Wires deadlock detection. */
@Configuration(proxyBeanMethods = false)
class DeadlockConfiguration {

    /** How often the leader searches without a report, which finds the cycles that consist of transaction locks alone. */
    private static final Duration INTERVAL = Duration.ofMillis(200);

    @Bean
    DeadlockDetector deadlockDetector(
            LogAccess log, AppliedFeed feed, InstantSource clock, MeterRegistry meters, AccessRules access) {
        DeadlockDetector detector = new DeadlockDetector(
                log::applied,
                log::apply,
                feed::isLeader,
                clock,
                System::nanoTime,
                UUID.randomUUID().toString(),
                access.hasPrincipals());
        FunctionCounter.builder(CoordinatorMetric.DEADLOCKS.getName(), detector, DeadlockDetector::brokenCount)
                .description(CoordinatorMetric.DEADLOCKS.description())
                .register(meters);
        return detector;
    }

    @Bean
    TypedRelay<RelayedRequest, Findings> leaderDeadlocks(
            DeadlockDetector detector, SharedRelay shared, AppliedFeed feed) {
        return new TypedRelay<>(
                shared.of(SharedRelay.Topic.DEADLOCKS),
                new TypedRelay.Format<>(new JsonMapper(), RelayedRequest.class, Findings.class, Duration.ofSeconds(2)),
                feed::isLeader,
                request -> request.report() != null
                        ? detector.report(request.report())
                        : request.waiter() != null ? detector.waitsOf(request.waiter()) : detector.recent());
    }

    /** Reports are most frequent when the system is slowest, as in its first minute of load. */
    @Bean
    HotCall<WaitsRequest> waitReports(DeadlockController deadlocks) {
        return new HotCall<>(
                WaitsRequest.PATH,
                Role.PARTICIPANT,
                WaitsRequest.class,
                (id, body, http) -> deadlocks.report(body, http));
    }

    @Bean(destroyMethod = "close")
    Loop deadlockSearch(DeadlockDetector detector) {
        return Loop.every(INTERVAL, "deadlocks", detector::detect);
    }
}
