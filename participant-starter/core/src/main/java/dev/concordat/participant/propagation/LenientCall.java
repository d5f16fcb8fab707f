package dev.concordat.participant.propagation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.branch.AbortCause;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.http.CallTarget;
import dev.concordat.participant.propagation.KnownServers.Kind;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.PrepareMode;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a gRPC or OkHttp call. The rules of {@link OutgoingCall} apply, except that a server on a listed host
 * need not participate: applications called such servers before these clients propagated.
 *
 * @param onWrite why a call to a listed host is read-only, if it is
 */
record LenientCall(
        OutgoingCalls calls,
        BranchScope scope,
        OutgoingCall call,
        URI address,
        @Nullable AbortCause onWrite) {

    private static final int FIRST_ERROR = 400;
    private static final int UNAVAILABLE = 503;
    private static final Set<Integer> GATEWAY_ERRORS = Set.of(502, 504);

    Map<String, String> headers() {
        return Map.of(call.headerName(), call.headerReportingRedirects());
    }

    /**
     * Records the response, like {@link OutgoingCall#onResponse}.
     *
     * @param fromParticipant whether the response has the participant marker, so that it must have a branch list
     */
    void onResponse(int status, boolean fromParticipant, Function<String, List<String>> headers) {
        List<String> aborts = headers.apply(AbortHeader.NAME);
        if (onWrite != null && !aborts.isEmpty()) {
            String detail =
                    "the call to " + CallTarget.of(address) + " failed: " + onWrite.detail() + ". The server reported: "
                            + AbortHeader.parse(aborts.get(0)).cause();
            scope.branches().setGlobalRollbackOnly(new AbortCause(onWrite.reason(), detail));
            throw new BranchRefusedException(scope.transaction(), detail, null);
        }
        if (call.isEnlisted() && aborts.isEmpty() && !calls.acceptsStubs()) {
            if (!fromParticipant && headers.apply(BranchesHeader.NAME).isEmpty()) {
                onMissingBranchList(status);
                return;
            }
            calls.servers().recordParticipant(address);
        }
        call.onResponse(status, name -> List.copyOf(headers.apply(name)));
    }

    private void onMissingBranchList(int status) {
        Kind kind = calls.servers().kindOf(address);
        // A conversation cannot leave out what a participant behind a proxy may have written.
        boolean mayBeHeld = scope.prepareMode() == PrepareMode.ON_REQUEST;
        if (GATEWAY_ERRORS.contains(status) || (status == UNAVAILABLE && (kind == Kind.PARTICIPANT || mayBeHeld))) {
            onNoResponse("it was unavailable or timed out (" + status + ")");
        } else if (status != UNAVAILABLE && scope.saga().isPresent()) {
            // The steps of a server with an older starter would never be cancelled.
            call.recordVotes(status, null);
        } else if (status == UNAVAILABLE || (status >= FIRST_ERROR && kind == Kind.PARTICIPANT)) {
            abandon();
        } else {
            calls.servers().recordMissingBranchList(address);
            call.recordVotes(status, List.of(""));
        }
    }

    /** Records a lost call, unless the server is known not to participate. */
    void onNoResponse(String problem) {
        if (call.isEnlisted() && calls.servers().kindOf(address) == Kind.NOT_A_PARTICIPANT) {
            abandon();
        } else {
            call.onNoResponse(problem);
        }
    }

    /** Lets the transaction commit without this attempt. Anything that it has prepared is rolled back. */
    void abandon() {
        if (call instanceof EnlistedCall enlisted) {
            enlisted.abandon();
        }
    }
}
