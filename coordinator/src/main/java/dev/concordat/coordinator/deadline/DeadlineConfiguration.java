package dev.concordat.coordinator.deadline;

import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.Proposer;
import java.time.InstantSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Schedules the periodic deadline check. Requires a {@link DeadlineSettings} bean. */
@Configuration(proxyBeanMethods = false)
class DeadlineConfiguration {

    @Bean
    DeadlineWatch deadlineWatch(Proposer proposer, InstantSource clock, DeadlineSettings settings, AppliedFeed feed) {
        DeadlineWatch watch = new DeadlineWatch(proposer, clock, System::nanoTime, settings);
        feed.subscribe(watch);
        return watch;
    }

    @Bean(destroyMethod = "close")
    Loop deadlineTicker(DeadlineWatch watch, DeadlineSettings settings) {
        return Loop.every(settings.interval(), "deadline", watch::check);
    }
}
