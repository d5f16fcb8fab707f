package dev.concordat.coordinator.dispatch.poll;

import dev.concordat.coordinator.dispatch.Gateway;
import dev.concordat.coordinator.dispatch.http.GatewaySettings;
import dev.concordat.coordinator.log.LeaderRelay;
import dev.concordat.coordinator.log.SharedRelay;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.CutOrders;
import dev.concordat.coordinator.runtime.PollMode;
import dev.concordat.coordinator.runtime.StateView;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.Environment;

/** Wires the poll channels in front of the HTTP gateways. */
@Configuration(proxyBeanMethods = false)
class PollConfiguration {

    @Bean
    LeaderChannels leaderChannels(AppliedFeed feed, SharedRelay shared) {
        LeaderRelay relay = shared.of(SharedRelay.Topic.POLLS);
        Channels channels = new Channels();
        feed.subscribe(channels);
        LeaderChannels leader = new LeaderChannels(channels, relay);
        relay.serve(leader::serve);
        return leader;
    }

    @Bean
    CutOrders cutOrders(LeaderChannels leader, GatewaySettings settings) {
        return leader.cutOrders(settings.coordinator());
    }

    @Bean
    PollMode pollMode(Environment environment) {
        Binder binder = Binder.get(environment);
        return Stream.of("server.http2.enabled", "server.tomcat.accesslog.enabled")
                        .anyMatch(name -> Boolean.TRUE.equals(
                                binder.bind(name, Boolean.class).orElse(false)))
                ? PollMode.IN_SERVLET
                : PollMode.DEFERRED;
    }

    @Bean
    OpenPolls openPolls(LeaderChannels leader, PollMode mode) {
        return new OpenPolls(leader, OpenPolls.limitFor(Runtime.getRuntime().maxMemory(), mode));
    }

    @Bean
    ApplicationListener<ContextClosedEvent> endOfPolls(OpenPolls polls) {
        return closed -> polls.stop();
    }

    @Bean
    Gateway deliveryGateway(
            @Qualifier("deliveryCallbacks") Gateway callbacks,
            LeaderChannels leader,
            StateView state,
            GatewaySettings settings) {
        return new RoutingGateway(callbacks, leader, state, settings.coordinator(), settings.responseTimeout());
    }

    @Bean
    Gateway votingGateway(
            @Qualifier("votingCallbacks") Gateway callbacks,
            LeaderChannels leader,
            StateView state,
            GatewaySettings settings) {
        return new RoutingGateway(callbacks, leader, state, settings.coordinator(), settings.responseTimeout());
    }
}
