package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.support.Recommended;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.internal.transaction.incoming.ParticipantMarker;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import dev.concordat.participant.internal.transaction.outgoing.EnlistedCall;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchesHeader;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules for the calls of a {@link RestoredClient}. Applications that were written before the defaults 2027-2 call third parties
 * through such clients, whatever the host lists say. Those calls fail only with 2027-2 or later. Thread-safe.
 */
final class RestoredCalls {

    private static final Logger LOG = LoggerFactory.getLogger(RestoredCalls.class);
    private static final int MAX_HOSTS = 1_000;
    private static final int FIRST_ERROR = 400;

    /** A proxy returns these in place of a participant, which may have written. */
    private static final Set<Integer> GATEWAY_ERRORS = Set.of(502, 503, 504);

    private final CallOpener calls;
    private final BooleanSupplier lenient;
    private final WarnOnce unlisted = new WarnOnce();

    /** The servers on listed hosts that have returned a success without any sign of the starter. */
    private final ExpiringCache<String, Boolean> thirdParties =
            new ExpiringCache<>(MAX_HOSTS, Duration.ofDays(1), System::nanoTime);

    RestoredCalls(CallOpener calls, BooleanSupplier lenient) {
        this.calls = calls;
        this.lenient = lenient;
    }

    /** Opens a call. One to an unlisted host is not rejected, unless it is part of a consistent read. */
    Optional<OutgoingCall> open(@Nullable BranchScope scope, String method, URI address, @Nullable String header) {
        if (!calls.isUnlisted(address)) {
            return calls.open(scope, method, address, header);
        }
        Optional<BranchScope> origin = Optional.ofNullable(scope).or(ThreadBinding::strayThreadOrigin);
        if (lenient.getAsBoolean()
                && origin.filter(found -> found.snapshot().isEmpty()).isPresent()) {
            warnOfUnlisted(CallTarget.of(address).host());
            return Optional.empty();
        }
        return calls.open(scope, address, header);
    }

    /** Records the response, like {@link OutgoingCall#onResponse}. */
    void onResponse(
            RestoredClient client,
            OutgoingCall call,
            URI address,
            int status,
            Function<String, @Nullable List<String>> headers) {
        if (!call.isEnlisted()) {
            call.onResponse(status, headers);
        } else if (isFromParticipant(headers)) {
            client.warnOfParticipation(address);
            call.onResponse(status, headers);
        } else if (status < FIRST_ERROR && mayBeThirdParty(address)) {
            recordThirdParty(address);
            call.recordVotes(status, List.of(""));
        } else if (call instanceof EnlistedCall
                && (GATEWAY_ERRORS.contains(status) ? isThirdParty(address) : mayBeThirdParty(address))) {
            call.abandon();
        } else {
            call.onResponse(status, headers);
        }
    }

    /** Records a lost call, unless the server is known not to participate. */
    void onFailure(OutgoingCall call, URI address, Throwable failure) {
        if (call instanceof EnlistedCall && isThirdParty(address)) {
            call.abandon();
        } else {
            call.onFailure(failure);
        }
    }

    private static boolean isFromParticipant(Function<String, @Nullable List<String>> headers) {
        return !values(headers, BranchesHeader.NAME).isEmpty()
                || !values(headers, AbortHeader.NAME).isEmpty()
                || ParticipantMarker.isIn(values(headers, ParticipantMarker.NAME));
    }

    private static List<String> values(Function<String, @Nullable List<String>> headers, String name) {
        List<String> values = headers.apply(name);
        return values == null ? List.of() : values;
    }

    private boolean mayBeThirdParty(URI address) {
        return lenient.getAsBoolean() && !calls.acceptsStubs() && calls.participantAt(address) == null;
    }

    private boolean isThirdParty(URI address) {
        return mayBeThirdParty(address)
                && thirdParties.get(String.valueOf(address.getAuthority())).isPresent();
    }

    private void warnOfUnlisted(String host) {
        if (unlisted.tryAcquire(host)) {
            LOG.warn(
                    "A client whose interceptors were replaced calls a host that is in neither"
                            + " concordat.propagation.hosts nor concordat.propagation.excluded-hosts, so its writes are not"
                            + " atomic. Add it to the first if it has the starter, and otherwise to the second. With "
                            + Recommended.DEFAULTS + ", a service with the starter rejects those writes, host={}",
                    host);
        }
    }

    private void recordThirdParty(URI address) {
        if (thirdParties.putIfAbsent(String.valueOf(address.getAuthority()), true)) {
            LOG.warn(
                    "A server on a listed host responded without Concordat-Branches, so it does not participate and its"
                            + " writes are not atomic. Add the starter there, or add it to"
                            + " concordat.propagation.excluded-hosts. With " + Recommended.DEFAULTS + ", the"
                            + " transaction aborts, target={}",
                    CallTarget.of(address));
        }
    }
}
