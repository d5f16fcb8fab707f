package dev.concordat.participant.internal.transaction.outgoing;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes that a client has failed to connect. That proves nothing about earlier attempts, which the client may hide. */
final class ConnectFailures {

    /** Causes can form a cycle. */
    private static final int MAX_CAUSES = 20;

    /** Named, because the library is optional. Its superclass also stands for a read timeout. */
    private static final String APACHE_TIMEOUT = "org.apache.hc.client5.http.ConnectTimeoutException";

    private ConnectFailures() {}

    static boolean isCauseOf(@Nullable Throwable failure) {
        return failure != null
                && Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .anyMatch(cause -> cause instanceof ConnectException
                                || cause instanceof NoRouteToHostException
                                || cause instanceof UnknownHostException
                                || cause instanceof UnresolvedAddressException
                                || cause instanceof HttpConnectTimeoutException
                                || cause.getClass().getName().equals(APACHE_TIMEOUT));
    }
}
