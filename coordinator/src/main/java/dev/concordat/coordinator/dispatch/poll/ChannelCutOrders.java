package dev.concordat.coordinator.dispatch.poll;

import dev.concordat.coordinator.runtime.CutOrders;
import dev.concordat.protocol.CutOrder;
import dev.concordat.protocol.PollOrder;
import java.time.Duration;
import java.util.List;

/** Sends the orders of cuts through this node's channels, and never through another leader's. */
record ChannelCutOrders(Channels channels, String cluster) implements CutOrders {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    @Override
    public Consent consentOf(String address) {
        return channels.consents().of(address, Channels.now());
    }

    @Override
    public void send(String address, String action, CutOrder order) throws InterruptedException {
        channels.consents().recordOrder(address, Channels.now());
        var unused = channels.deliver(
                address, new PollOrder(action + "-" + order.id(), action, cluster, List.of(), null, order), TIMEOUT);
    }
}
