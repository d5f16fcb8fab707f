package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.support.Recommended;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import java.net.URI;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers which servers on listed hosts participate in gRPC and OkHttp calls, and warns about the others. Thread-safe. */
public final class KnownServers {

    private static final Logger LOG = LoggerFactory.getLogger(KnownServers.class);
    private static final Pattern NUMBER = Pattern.compile("[0-9]");

    /** What the responses from one route or server have shown. */
    enum Kind {
        PARTICIPANT,
        NOT_A_PARTICIPANT,
        UNKNOWN
    }

    private final ExpiringCache<String, Kind> kinds;
    private final ExpiringCache<String, Kind> routeKinds;
    private final ExpiringCache<String, Boolean> verified;
    private final WarnOnce warned;

    KnownServers(int maxSize, Duration ttl, LongSupplier nanoClock) {
        kinds = new ExpiringCache<>(maxSize, ttl, nanoClock);
        routeKinds = new ExpiringCache<>(maxSize, ttl, nanoClock);
        verified = new ExpiringCache<>(maxSize, ttl, nanoClock);
        warned = new WarnOnce(nanoClock);
    }

    /** Prefers the responses of the same route, because a gateway may serve participants and other servers. */
    Kind kindOf(URI address) {
        return routeKinds.get(route(address)).or(() -> kinds.get(key(address))).orElse(Kind.UNKNOWN);
    }

    /** Returns whether a participant has responded on this route. */
    public boolean hasParticipated(URI address) {
        return routeKinds.get(route(address)).orElse(Kind.UNKNOWN) == Kind.PARTICIPANT;
    }

    void recordParticipant(URI address) {
        kinds.put(key(address), Kind.PARTICIPANT);
        routeKinds.put(route(address), Kind.PARTICIPANT);
    }

    /** Returns whether votes of this operation have passed an intermediary, and no response has lacked them. */
    boolean isVerified(URI address) {
        return verified.get(operation(address)).orElse(false);
    }

    void recordVerified(URI address) {
        verified.putIfAbsent(operation(address), true);
    }

    void recordUnverifiable(URI address) {
        verified.put(operation(address), false);
    }

    void recordMissingBranchList(URI address) {
        kinds.putIfAbsent(key(address), Kind.NOT_A_PARTICIPANT);
        routeKinds.putIfAbsent(route(address), Kind.NOT_A_PARTICIPANT);
        if (warned.tryAcquire(key(address))) {
            LOG.warn(
                    "A server on a listed host responded without Concordat-Branches, so it does not participate and"
                            + " its writes are not atomic. Add a current starter there and let proxies forward the"
                            + " header, or add it to concordat.propagation.excluded-hosts. "
                            + Recommended.STRICT + " rejects this, target={}",
                    CallTarget.of(address));
        }
    }

    void warnReadOnly(URI address, AbortCause cause) {
        if (warned.tryAcquire(key(address) + " " + cause.reason())) {
            LOG.warn(
                    "A call to a listed host is not enlisted. A service with a current starter rejects its writes; those"
                            + " of any other service are not atomic. "
                            + Recommended.STRICT + " rejects calls to those, target={}, cause={}",
                    CallTarget.of(address),
                    cause.detail());
        }
    }

    public void warnStreamOpenedOutside(URI address) {
        if (warned.tryAcquire(address.toString())) {
            LOG.warn(
                    "A global transaction sent a message on a gRPC stream that was opened outside it, so the server's"
                            + " writes are not atomic. Write with unary calls, or send in "
                            + OptOut.METHOD + ". " + Recommended.STRICT + " rejects this, target={}",
                    CallTarget.of(address));
        }
    }

    /** Returns the server and the first path segment, which in gRPC is the service. */
    private static String route(URI address) {
        String path = CallTarget.of(address).path();
        int end = path.indexOf('/', 1);
        return key(address) + (end < 0 ? path : path.substring(0, end));
    }

    /** Returns the server and the path. A later segment with a digit is taken for an identifier. */
    private static String operation(URI address) {
        return route(address)
                + Stream.of(CallTarget.of(address).path().split("/", -1))
                        .skip(2)
                        .map(segment -> NUMBER.matcher(segment).find() ? "/*" : "/" + segment)
                        .collect(Collectors.joining());
    }

    private static String key(URI address) {
        CallTarget target = CallTarget.of(address);
        return target.host() + ":" + target.effectivePort();
    }
}
