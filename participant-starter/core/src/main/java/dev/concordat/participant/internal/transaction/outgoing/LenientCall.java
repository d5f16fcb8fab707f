package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.outgoing.KnownServers.Kind;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.PrepareMode;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a gRPC or OkHttp call. The rules of {@link OutgoingCall} apply, except that a server on a listed host
 * need not participate outside strict mode: applications called such servers before these clients propagated.
 *
 * @param onWrite why a call to a listed host is read-only, if it is
 * @param checksRoute whether the request asks a participant to apply {@link UnverifiedRoute}
 */
public record LenientCall(
        CallOpener calls,
        OutgoingCall call,
        URI address,
        @Nullable AbortCause onWrite,
        boolean checksRoute) implements CallAttempt {

    private static final int FIRST_ERROR = 400;
    private static final int TIMEOUT = 408;
    private static final int FIRST_SERVER_ERROR = 500;
    private static final int UNAVAILABLE = 503;
    private static final Set<Integer> GATEWAY_ERRORS = Set.of(502, 504);

    LenientCall(CallOpener calls, OutgoingCall call, URI address, @Nullable AbortCause onWrite) {
        this(
                calls,
                call,
                address,
                onWrite,
                call.isEnlisted()
                        && !calls.isStrict()
                        && SagaContext.of(call.scope()).isEmpty()
                        && !calls.servers().isVerified(address));
    }

    @Override
    public BranchScope scope() {
        return call.scope();
    }

    /** Returns the request headers; {@code local} is this end of the connection, if known. */
    public Map<String, String> headers(@Nullable SocketAddress local) {
        return Map.of(
                call.headerName(),
                call.headerReportingRedirects() + (checksRoute ? UnverifiedRoute.parameter(local) : ""));
    }

    /** Aborts because a participant's replaced status has arrived without its votes, and returns the exception to throw. */
    public BranchRefusedException onVotesRemoved() {
        abandon();
        return CallOpener.reject(
                scope(),
                AbortCode.NO_PARTICIPANT,
                "a participant behind " + CallTarget.of(address) + " has written, but a proxy or facade removed its"
                        + " votes. Forward the response's Concordat headers or trailers there, or add the starter");
    }

    /**
     * Records the response, like {@link OutgoingCall#onResponse}.
     *
     * @param fromParticipant whether the response has the participant marker, so that it must have a branch list
     */
    public void onResponse(int status, boolean fromParticipant, Function<String, List<String>> headers) {
        List<String> aborts = headers.apply(AbortHeader.NAME);
        if (onWrite != null
                && !aborts.isEmpty()
                && !AbortHeader.parse(aborts.get(0)).reason().equals(Signatures.REFUSAL)) {
            String detail =
                    "the call to " + CallTarget.of(address) + " failed: " + onWrite.detail() + ". The server reported: "
                            + AbortHeader.parse(aborts.get(0)).cause();
            throw CallOpener.reject(scope(), onWrite.reason(), detail);
        }
        if (call.isEnlisted() && aborts.isEmpty() && !calls.acceptsStubs()) {
            if (!fromParticipant && headers.apply(BranchesHeader.NAME).isEmpty()) {
                onMissingBranchList(status);
                return;
            }
            calls.servers().recordParticipant(address);
            if (!headers.apply(UnverifiedRoute.HEADER).isEmpty()) {
                calls.servers().recordVerified(address);
            }
        }
        call.onResponse(status, name -> List.copyOf(headers.apply(name)));
    }

    private void onMissingBranchList(int status) {
        call.noteStatus(status);
        Kind kind = calls.servers().kindOf(address);
        // A conversation cannot leave out what a participant behind a proxy may have written.
        boolean mayBeHeld = scope().prepareMode() == PrepareMode.ON_REQUEST;
        if (GATEWAY_ERRORS.contains(status) || (status == UNAVAILABLE && (kind == Kind.PARTICIPANT || mayBeHeld))) {
            onNoResponse("it was unavailable or timed out (" + status + ")");
        } else if (status != UNAVAILABLE && SagaContext.of(scope()).isPresent()) {
            // The steps of a server with an older starter would never be cancelled.
            call.recordVotes(status, null);
        } else if (status == UNAVAILABLE || (status >= FIRST_ERROR && kind == Kind.PARTICIPANT)) {
            abandon();
        } else if (calls.isStrict()) {
            call.recordVotes(status, null);
        } else if (mayBeHeld && kind == Kind.UNKNOWN && (status >= FIRST_SERVER_ERROR || status == TIMEOUT)) {
            abandon();
        } else if (status < FIRST_ERROR && !checksRoute) {
            // A participant was not asked to fail, so it may have written.
            calls.servers().recordUnverifiable(address);
            call.recordVotes(status, null);
        } else {
            if (status < FIRST_ERROR) {
                calls.servers().recordUnverifiable(address);
            }
            calls.servers().recordMissingBranchList(address);
            call.recordVotes(status, List.of(""));
        }
    }

    /** Records a lost call, unless the server is known not to participate. */
    @Override
    public void onNoResponse(String problem) {
        if (call.isEnlisted() && calls.servers().kindOf(address) == Kind.NOT_A_PARTICIPANT) {
            abandon();
        } else {
            call.onNoResponse(problem);
        }
    }

    @Override
    public void noteCause(@Nullable Throwable failure) {
        call.noteCause(failure);
    }

    @Override
    public void markSent() {
        call.markSent();
    }

    @Override
    public void abandon() {
        call.abandon();
    }
}
