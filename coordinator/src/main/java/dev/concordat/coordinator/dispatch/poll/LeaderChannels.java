package dev.concordat.coordinator.dispatch.poll;

import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.log.LeaderRelay;
import dev.concordat.coordinator.runtime.CutOrders;
import dev.concordat.protocol.PollResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Reaches the leader's channels from any node: directly on the leader, otherwise through the relay. Thread-safe. */
final class LeaderChannels {

    /** Added to the leader's timeout to cover the round trip. */
    private static final Duration MARGIN = Duration.ofSeconds(1);

    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderChannels.class);

    private final Channels channels;
    private final LeaderRelay relay;
    private final JsonMapper json = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    LeaderChannels(Channels channels, LeaderRelay relay) {
        this.channels = channels;
        this.relay = relay;
    }

    CutOrders cutOrders(String cluster) {
        return new ChannelCutOrders(channels, cluster);
    }

    /** Returns the leader's response; null if no leader was reached, or it stopped leading. */
    ChannelRequest.@Nullable Response send(ChannelRequest request, Duration timeout) throws InterruptedException {
        if (channels.isLeader()) {
            return handle(request);
        }
        try {
            byte[] response = relay.send(json.writeValueAsBytes(request), timeout.plus(MARGIN));
            return response.length == 0 ? null : json.readValue(response, ChannelRequest.Response.class);
        } catch (IOException e) {
            LOGGER.atDebug().setCause(e).log("Could not relay a request to the leader");
            return null;
        }
    }

    /** Handles a request of another node; the response is empty if this node does not lead. */
    byte[] serve(byte[] request) {
        try {
            ChannelRequest.Response response = handle(json.readValue(request, ChannelRequest.class));
            return response == null ? new byte[0] : json.writeValueAsBytes(response);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return new byte[0];
        }
    }

    private ChannelRequest.@Nullable Response handle(ChannelRequest request) throws InterruptedException {
        if (request.poll() != null) {
            PollResponse polled = channels.poll(request.poll(), Boolean.TRUE.equals(request.consents()));
            return polled == null ? null : ChannelRequest.Response.of(polled);
        }
        String address = Objects.requireNonNull(request.address());
        if (request.order() != null) {
            CallResult result = channels.deliver(address, request.order(), Duration.ofMillis(request.withinMillis()));
            return result == null ? null : ChannelRequest.Response.of(result);
        }
        channels.onDisconnected(address, request.returned());
        return ChannelRequest.Response.EMPTY;
    }
}
