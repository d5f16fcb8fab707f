package dev.concordat.participant.internal.transaction.outgoing;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes that a client has failed to connect. That proves nothing about earlier attempts, which the client may hide. */
final class ConnectFailures {

    /** Causes can form a cycle. */
    private static final int MAX_CAUSES = 20;

    /** Named, because only adapters depend on a client. Their superclasses also stand for read timeouts. */
    private static final Set<String> CONNECT_TIMEOUTS =
            Set.of("java.net.http.HttpConnectTimeoutException", "org.apache.hc.client5.http.ConnectTimeoutException");

    private ConnectFailures() {}

    static boolean isCauseOf(@Nullable Throwable failure) {
        return failure != null
                && Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .anyMatch(cause -> cause instanceof ConnectException
                                || cause instanceof NoRouteToHostException
                                || cause instanceof UnknownHostException
                                || cause instanceof UnresolvedAddressException
                                || CONNECT_TIMEOUTS.contains(cause.getClass().getName()));
    }
}
