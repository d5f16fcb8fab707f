package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.context.Signatures;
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
 * One attempt of a gRPC or OkHttp call. The rules of {@link OutgoingCall} apply, except for an error without a branch list,
 * which may come from a proxy or from the server's own filters.
 *
 * @param onWrite why a call to a listed host is read-only, if it is
 */
public record NetworkAttempt(
        CallOpener calls,
        OutgoingCall call,
        URI address,
        @Nullable AbortCause onWrite) implements CallAttempt {

    private static final int FIRST_ERROR = 400;

    private static final int UNAVAILABLE = 503;
    private static final Set<Integer> GATEWAY_ERRORS = Set.of(502, 504);

    @Override
    public BranchScope scope() {
        return call.scope();
    }

    /** Returns the request headers. */
    public Map<String, String> headers() {
        return Map.of(call.headerName(), call.headerReportingRedirects());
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
        }
        call.onResponse(status, name -> List.copyOf(headers.apply(name)));
    }

    private void onMissingBranchList(int status) {
        call.noteStatus(status);
        boolean participant = calls.servers().hasParticipated(address);
        // A conversation cannot leave out what a participant behind a proxy may have written.
        boolean mayBeHeld = scope().prepareMode() == PrepareMode.ON_REQUEST;
        if (GATEWAY_ERRORS.contains(status) || (status == UNAVAILABLE && (participant || mayBeHeld))) {
            onNoResponse("it was unavailable or timed out (" + status + ")");
        } else if (status != UNAVAILABLE && SagaContext.of(scope()).isPresent()) {
            // The steps that the server may have taken would never be cancelled.
            call.recordVotes(status, null);
        } else if (status == UNAVAILABLE || (status >= FIRST_ERROR && participant)) {
            abandon();
        } else {
            call.recordVotes(status, null);
        }
    }

    @Override
    public void onNoResponse(String problem) {
        call.onNoResponse(problem);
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
