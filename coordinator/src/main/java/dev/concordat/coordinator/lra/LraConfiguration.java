package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.dispatch.BackOff;
import dev.concordat.coordinator.dispatch.DispatchSettings;
import dev.concordat.coordinator.dispatch.http.GatewaySettings;
import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.LogAccess;
import dev.concordat.coordinator.security.AllowedUrls;
import java.time.InstantSource;
import java.util.Random;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Wires the processing of stored LRAs. It does not depend on {@code concordat.lra.enabled}, because a node without the
 * API can become the leader. It is idle while no LRA is stored.
 */
@Configuration(proxyBeanMethods = false)
class LraConfiguration {

    @Bean
    LraStore lraStore(LogAccess log, InstantSource clock, NodeVitals vitals) {
        return new LraStore(log, clock, vitals);
    }

    @Bean
    CallbackSender lraCallbackSender(GatewaySettings settings, AllowedUrls allowed) {
        return new CallbackSender(settings, allowed);
    }

    @Bean
    LraScheduler lraScheduler(
            LraStore store, CallbackSender sender, DispatchSettings dispatch, InstantSource clock, AppliedFeed feed) {
        BackOff backOff = new BackOff(dispatch.firstBackOff(), dispatch.maxBackOff(), new Random());
        CallbackRunner runner = new CallbackRunner(store, sender::send, backOff, clock);
        LraScheduler scheduler = new LraScheduler(runner::runNext, clock);
        feed.subscribe(scheduler);
        return scheduler;
    }

    @Bean
    Loop lraLoop(LraScheduler scheduler) {
        return Loop.start(Thread.ofVirtual().name("lra-scheduler"), scheduler::startDueWork);
    }
}
