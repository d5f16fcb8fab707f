package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.DatabaseRef;
import dev.concordat.protocol.ParticipantName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One registered process of a participant.
 *
 * @param url base URL of its callbacks; empty if it polls and has no web server
 * @param expiresAt the end of its lease in log time, after which it counts as down
 * @param channel the channel on which it polls for orders, or null if it receives callbacks
 * @param databases the databases that it uses; empty if it did not report them
 */
public record Instance(
        ParticipantName participant,
        String instance,
        String url,
        LogTime expiresAt,
        @Nullable String channel,
        List<DatabaseRef> databases) {

    /** Scheme of the address of an instance that polls. No callback URL can have it. */
    public static final String POLL_SCHEME = "poll:";

    public Instance {
        databases = List.copyOf(databases);
    }

    /** Returns the address of a channel. It contains the participant, so that equal channel names of two participants differ. */
    public static String address(String participant, String channel) {
        return POLL_SCHEME + participant + "/" + channel;
    }

    /** Returns where orders for this instance go: to its channel, or else to its callback URL. */
    public String address() {
        return channel == null ? url : address(participant.value(), channel);
    }

    Instance withExpiry(LogTime time) {
        return new Instance(participant, instance, url, time, channel, databases);
    }

    public boolean isUp(LogTime now) {
        return now.isBefore(expiresAt);
    }
}
