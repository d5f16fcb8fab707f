package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.KnownHeaders;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.SnapshotHeader;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A call of a consistent read. Unless the response echoes the cut, the callee may have read current data, and the read fails. */
public record SnapshotCall(BranchScope scope, SnapshotHeader snapshot, CallTarget target, boolean acceptsStubs)
        implements OutgoingCall {

    /** What a proxy returns while the callee is down. */
    private static final Set<Integer> GATEWAY_ERRORS = Set.of(502, 503, 504);

    static Optional<OutgoingCall> open(
            BranchScope scope, CallTarget target, HostRules.Mode mode, boolean acceptsStubs) {
        if (mode == HostRules.Mode.EXCLUDED) {
            return Optional.empty();
        }
        if (mode == HostRules.Mode.UNLISTED) {
            throw SnapshotGuard.reject(
                    scope,
                    "host '" + target.host() + "' would not receive the snapshot. Add it to"
                            + " concordat.propagation.hosts, or to concordat.propagation.excluded-hosts"
                            + " if its data need not be consistent");
        }
        SnapshotGuard.requireOpen(scope);
        scope.markRead();
        return Optional.of(new SnapshotCall(scope, scope.snapshot().orElseThrow(), target, acceptsStubs));
    }

    /**
     * Opens the call of a low-level client for which an outer one has matched the service name, and a load balancer has
     * replaced it with this address. Returns empty for any other call, such as one with a copy of the incoming marker.
     */
    public static Optional<OutgoingCall> openBelowBalancer(
            CallOpener calls, @Nullable BranchScope scope, URI address, @Nullable String marker) {
        if (marker == null || scope == null || !calls.isUnlisted(address)) {
            return Optional.empty();
        }
        KnownHeaders known = calls.knownHeaders();
        // A signed marker that no outer client is sending is left from before a redirect.
        boolean signed = Signatures.isSigned(marker);
        if ((signed || known.contains(marker)) && !known.isBeingSent(scope, marker)) {
            return Optional.empty();
        }
        if (scope.snapshot().isPresent()) {
            return open(scope, CallTarget.of(address), HostRules.Mode.LISTED, calls.acceptsStubs());
        }
        return signed ? Optional.of(new ReadOnlyCall(scope, CallTarget.of(address), true)) : Optional.empty();
    }

    @Override
    public String header() {
        return scope.policy()
                .signatures()
                .sign(headerName(), snapshot.withTimeLeft(scope.timeLeft()).format());
    }

    @Override
    public void onResponse(int status, Function<String, @Nullable List<String>> headers) {
        OutgoingCall.super.onResponse(status, headers);
        List<String> echo = headers.apply(SnapshotHeader.ECHO);
        if (acceptsStubs || (echo != null && echo.contains(snapshot.echo()))) {
            return;
        }
        if (GATEWAY_ERRORS.contains(status)) {
            throw SnapshotGuard.unavailable(scope, target + " returned status " + status, null);
        }
        throw SnapshotGuard.reject(
                scope,
                target + " did not confirm the snapshot (status " + status + " without the header "
                        + SnapshotHeader.ECHO + "). It has no starter, runs on WebFlux, or a proxy"
                        + " responded or dropped the header. Add the starter, or add it to"
                        + " concordat.propagation.excluded-hosts if its data need not be consistent");
    }

    @Override
    public BranchRefusedException onAbort(AbortHeader abort) {
        return SnapshotGuard.fail(scope, new AbortCause(abort.reason(), "at " + target + ", " + abort.cause()), null);
    }

    /** The lost response may have reported a failure. */
    @Override
    public void onNoResponse(String problem) {
        scope.branches()
                .setGlobalRollbackOnly(new AbortCause(
                        AbortHeader.SNAPSHOT_UNAVAILABLE, "the call to " + target + " got no response: " + problem));
    }
}
