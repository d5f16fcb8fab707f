package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.transaction.incoming.ParticipantMarker;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchesHeader;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;

/** A client that had lost the starter's interceptor, and whose requests are intercepted nevertheless. Thread-safe. */
final class RestoredClient {

    private static final Logger LOG = LoggerFactory.getLogger(RestoredClient.class);
    private static final String ATTRIBUTE = RestoredClient.class.getName();

    private final AtomicBoolean warned = new AtomicBoolean();

    /** Returns the request's client, if it is a restored one. */
    static Optional<RestoredClient> of(HttpRequest request) {
        return Optional.ofNullable((RestoredClient) request.getAttributes().get(ATTRIBUTE));
    }

    void mark(HttpRequest request) {
        request.getAttributes().put(ATTRIBUTE, this);
    }

    /** The application may have removed the interceptor so that this service's writes commit independently. */
    void warnIfParticipating(URI address, HttpHeaders response) {
        if (isFromParticipant(response) && warned.compareAndSet(false, true)) {
            LOG.warn(
                    "The starter's interceptor was removed from a client, but its calls still participate in global"
                            + " transactions. To keep it, add interceptors instead of replacing the list. To call outside"
                            + " the transaction, add the host to concordat.propagation.excluded-hosts, target={}",
                    CallTarget.of(address));
        }
    }

    private static boolean isFromParticipant(HttpHeaders response) {
        return !values(response, BranchesHeader.NAME).isEmpty()
                || !values(response, AbortHeader.NAME).isEmpty()
                || ParticipantMarker.isIn(values(response, ParticipantMarker.NAME));
    }

    private static List<String> values(HttpHeaders response, String name) {
        return Objects.requireNonNullElse(PortableHeaders.get(response, name), List.of());
    }
}
