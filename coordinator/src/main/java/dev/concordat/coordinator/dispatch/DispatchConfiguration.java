package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.CompletionWatch;
import dev.concordat.coordinator.runtime.DelayedDeliveries;
import dev.concordat.coordinator.runtime.DeliveryWatch;
import dev.concordat.coordinator.runtime.FailedCallCleanup;
import dev.concordat.coordinator.runtime.PendingAcknowledgements;
import dev.concordat.coordinator.runtime.Proposer;
import dev.concordat.coordinator.runtime.SharedVoting;
import dev.concordat.coordinator.runtime.StateView;
import dev.concordat.coordinator.runtime.VotingRound;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Random;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Wires delivery and voting rounds. Requires {@link DispatchSettings} and the two gateways. */
@Configuration(proxyBeanMethods = false)
class DispatchConfiguration {

    /** The upper limit for a delivery call, regardless of the gateway's own timeout. */
    private static final Duration MAX_CALL_TIMEOUT = Duration.ofMinutes(1);

    @Bean
    CircuitBreakers participantCircuits(DispatchSettings settings, InstantSource clock) {
        return new CircuitBreakers(settings.circuit(), new MonotonicClock(clock));
    }

    @Bean
    VotingRound votingRound(
            StateView view,
            @Qualifier("votingGateway") Gateway gateway,
            CircuitBreakers circuitBreakers,
            DispatchSettings settings,
            InstantSource clock) {
        return new PrepareRound(view, gateway, circuitBreakers, settings, new MonotonicClock(clock), new Random());
    }

    @Bean
    SharedVoting sharedVoting(
            StateView view,
            @Qualifier("votingGateway") Gateway gateway,
            CircuitBreakers circuitBreakers,
            DispatchSettings settings,
            InstantSource clock) {
        return new SharedPrepareRound(view, gateway, circuitBreakers, settings, new MonotonicClock(clock));
    }

    @Bean
    FailedCallCleanup failedCallCleanup(
            StateView view, @Qualifier("deliveryGateway") Gateway gateway, AppliedFeed feed) {
        FailedCallCleanup cleanup = new FailedCallCleanup(view, new BestEffortAborts(view, gateway)::send);
        feed.subscribe(cleanup);
        return cleanup;
    }

    @Bean
    DelayedDeliveries delayedDeliveries() {
        return new DelayedDeliveries();
    }

    @Bean
    PendingAcknowledgements pendingAcknowledgements() {
        return new PendingAcknowledgements();
    }

    @Bean(destroyMethod = "close")
    Dispatcher dispatcher(
            @Qualifier("deliveryGateway") Gateway gateway,
            Proposer proposer,
            PendingAcknowledgements acknowledgements,
            CircuitBreakers circuitBreakers,
            DispatchSettings settings,
            InstantSource clock,
            CompletionWatch completions,
            DeliveryWatch watch,
            DelayedDeliveries delayed,
            AppliedFeed feed) {
        Dispatcher dispatcher = new Dispatcher(
                () -> new DeliveryPlan(settings, circuitBreakers, new Random()),
                gateway,
                acknowledgements.tracking(proposer),
                completions::hasWaiters,
                watch,
                delayed,
                new MonotonicClock(clock),
                MAX_CALL_TIMEOUT);
        dispatcher.start();
        feed.subscribe(dispatcher);
        return dispatcher;
    }
}
