package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.branch.AbortCause;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.http.CallTarget;
import java.net.URI;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers which servers on listed hosts participate in gRPC and OkHttp calls, and warns about the others. Thread-safe. */
final class KnownServers {

    private static final Logger LOG = LoggerFactory.getLogger(KnownServers.class);

    /** What the responses from one host and port have shown. */
    enum Kind {
        PARTICIPANT,
        NOT_A_PARTICIPANT,
        UNKNOWN
    }

    private final ExpiringCache<String, Kind> kinds;
    private final ExpiringCache<String, Boolean> warned;

    KnownServers(int maxSize, Duration ttl, LongSupplier nanoClock) {
        kinds = new ExpiringCache<>(maxSize, ttl, nanoClock);
        warned = new ExpiringCache<>(maxSize, ttl, nanoClock);
    }

    Kind kindOf(URI address) {
        return kinds.get(key(address)).orElse(Kind.UNKNOWN);
    }

    void recordParticipant(URI address) {
        kinds.put(key(address), Kind.PARTICIPANT);
    }

    void recordMissingBranchList(URI address) {
        kinds.putIfAbsent(key(address), Kind.NOT_A_PARTICIPANT);
        if (warned.putIfAbsent(key(address), true)) {
            LOG.warn(
                    "A server on a listed host responded without Concordat-Branches, so it does not participate and"
                            + " its writes are not atomic. Add a current starter there and let proxies forward the"
                            + " header, or add it to concordat.propagation.excluded-hosts, target={}",
                    CallTarget.of(address));
        }
    }

    void warnReadOnly(URI address, AbortCause cause) {
        if (warned.putIfAbsent(key(address) + " " + cause.reason(), true)) {
            LOG.warn(
                    "A call to a listed host is not enlisted. A service with a current starter rejects its writes; those"
                            + " of any other service are not atomic, target={}, cause={}",
                    CallTarget.of(address),
                    cause.detail());
        }
    }

    private static String key(URI address) {
        CallTarget target = CallTarget.of(address);
        return target.host() + ":" + target.effectivePort();
    }
}
