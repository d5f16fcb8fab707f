package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.internal.support.ExpiringCache;
import java.net.URI;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Remembers which servers on listed hosts have participated in gRPC and OkHttp calls. Thread-safe. */
final class KnownServers {

    private final ExpiringCache<String, Boolean> participants;

    KnownServers(int maxSize, Duration ttl, LongSupplier nanoClock) {
        participants = new ExpiringCache<>(maxSize, ttl, nanoClock);
    }

    boolean hasParticipated(URI address) {
        return participants.get(key(address)).isPresent();
    }

    void recordParticipant(URI address) {
        participants.put(key(address), true);
    }

    private static String key(URI address) {
        CallTarget target = CallTarget.of(address);
        return target.host() + ":" + target.effectivePort();
    }
}
