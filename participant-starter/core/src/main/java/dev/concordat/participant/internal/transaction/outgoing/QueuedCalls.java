package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a client's limit on connections appears to deadlock transactions. Most clients do not expose that limit, so this
 * observes its effect: a transaction that has called a service before cannot get past the calls that wait for its locks there, until
 * one call times out. Thread-safe.
 */
public final class QueuedCalls {

    private static final Logger LOG = LoggerFactory.getLogger(QueuedCalls.class);
    private static final int MAX_CACHED = 1_000;
    private static final Duration CACHE_TTL = Duration.ofDays(1);
    private static final int FIRST_SERVER_ERROR = 500;

    /** The lowest default limit of a supported client. */
    private static final int LOWEST_LIMIT = 5;

    /** A call that fails sooner has not waited for a lock. */
    private static final long SHORTEST_TIMEOUT = Duration.ofMillis(500).toNanos();

    private final ExpiringCache<String, Server> servers;
    private final ExpiringCache<Visit, Boolean> served;
    private final WarnOnce warned;
    private final LongSupplier nanoClock;

    /** One call in flight. Only its first result counts. */
    public interface Watch {

        Watch NONE = failed -> {};

        void end(boolean failed);

        default void onResponse(int status) {
            end(status >= FIRST_SERVER_ERROR);
        }

        default void onNoResponse() {
            end(true);
        }
    }

    /** A transaction that may hold locks at a server. */
    private record Visit(TransactionId transaction, Server server) {}

    /** The calls to one host and port. It is their lock. */
    private static final class Server {

        int inFlight;
        long ended;
        long timedOut;

        /** The most concurrent calls that the clients are known to allow. */
        int allowed = LOWEST_LIMIT;
    }

    QueuedCalls(LongSupplier nanoClock) {
        this.servers = new ExpiringCache<>(MAX_CACHED, CACHE_TTL, nanoClock);
        this.served = new ExpiringCache<>(MAX_CACHED, CACHE_TTL, nanoClock);
        this.warned = new WarnOnce(nanoClock);
        this.nanoClock = nanoClock;
    }

    /** Begins to watch a call that is about to be passed to its client. A call without a branch of its own is ignored. */
    public Watch watch(OutgoingCall call, URI address) {
        return call instanceof EnlistedCall ? watch(call.scope().transaction(), address) : Watch.NONE;
    }

    Watch watch(TransactionId transaction, URI address) {
        Server server = servers.getOrLoad(String.valueOf(address.getAuthority()), Server::new);
        synchronized (server) {
            return new InFlight(new Visit(transaction, server), address);
        }
    }

    private final class InFlight implements Watch {

        private final Visit visit;
        private final URI address;
        private final boolean mayHoldLocks;
        private final long start = nanoClock.getAsLong();
        private final int ahead;
        private final long endedBefore;
        private final long timedOutBefore;
        private boolean ended;

        /** The caller holds the server's lock. */
        InFlight(Visit visit, URI address) {
            this.visit = visit;
            this.address = address;
            this.mayHoldLocks = served.get(visit).isPresent();
            this.ahead = visit.server().inFlight++;
            this.endedBefore = visit.server().ended;
            this.timedOutBefore = visit.server().timedOut;
        }

        @Override
        public void end(boolean failed) {
            if (recordEnd(failed) && mayHoldLocks) {
                warn(CallTarget.of(address), ahead);
            }
        }

        /** Returns whether the call may have been queued until a timeout. */
        private boolean recordEnd(boolean failed) {
            Server server = visit.server();
            synchronized (server) {
                if (ended) {
                    return false;
                }
                ended = true;
                if (!failed) {
                    served.put(visit, true);
                    server.allowed = Math.max(server.allowed, server.ended == endedBefore ? ahead + 1 : 0);
                } else if (nanoClock.getAsLong() - start >= SHORTEST_TIMEOUT) {
                    server.timedOut++;
                }
                server.inFlight--;
                server.ended++;
                return ahead >= server.allowed && server.timedOut > timedOutBefore;
            }
        }
    }

    private void warn(CallTarget target, int ahead) {
        if (warned.tryAcquire(target.authority())) {
            LOG.warn(
                    "A transaction's call did not get past other calls to the same service before a timeout. If that service"
                            + " was responsive, calls that wait for this transaction's locks have probably taken all of the"
                            + " client's connections. Allow one for each concurrent transaction. Apache HttpClient:"
                            + " setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()"
                            + ".setMaxConnPerRoute(1000).setMaxConnTotal(1000).build()). OpenFeign:"
                            + " spring.cloud.openfeign.httpclient.max-connections-per-route=1000 and max-connections=1000."
                            + " Jetty: setMaxConnectionsPerDestination(1000). Reactor Netty:"
                            + " HttpClient.create(ConnectionProvider.create(\"calls\", 1000)). HTTP/2 to Tomcat:"
                            + " setMaxConcurrentStreams(1000) and setMaxConcurrentStreamExecution(1000) on that service's"
                            + " Http2Protocol, target={}, callsAhead={}",
                    target,
                    ahead);
        }
    }
}
