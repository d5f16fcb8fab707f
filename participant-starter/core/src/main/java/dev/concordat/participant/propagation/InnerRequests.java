package dev.concordat.participant.propagation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchesHeader;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The requests that the application's interceptors send below the starter's, for one enlisted call. The call sees only
 * the response that they return, so every further request needs its own branch, or its vote would be lost. Thread-safe.
 */
final class InnerRequests {

    private final OutgoingCalls calls;
    private final OutgoingCall outer;
    private final URI outerAddress;
    private final String outerHeader;
    private @Nullable URI firstTarget;
    private boolean branchTaken;
    private volatile boolean voted;

    InnerRequests(OutgoingCalls calls, OutgoingCall outer, URI outerAddress, String outerHeader) {
        this.calls = calls;
        this.outer = outer;
        this.outerAddress = outerAddress;
        this.outerHeader = outerHeader;
    }

    /** Opens the exchange of a request that has passed all interceptors, as {@link OutgoingCalls#open} does. */
    synchronized Optional<OutgoingCall> open(String method, URI target, @Nullable String header) {
        URI first = Objects.requireNonNullElse(firstTarget, target);
        boolean copied = outerHeader.equals(header);
        if (copied && !branchTaken) {
            branchTaken = true;
            firstTarget = first;
            return Optional.of(new Attempt(target));
        }
        // Below a load balancer, the address is that of an instance of the listed service.
        boolean sameService = firstTarget != null
                && (Objects.equals(target.getRawAuthority(), first.getRawAuthority())
                        || Objects.equals(target.getRawPath(), first.getRawPath()));
        URI address = sameService && calls.isUnlisted(target) ? outerAddress : target;
        return calls.open(outer.scope(), method, address, copied ? null : header);
    }

    /** Whether any request has arrived here, so that the outer call may stand for another request than its own. */
    synchronized boolean isUsed() {
        return firstTarget != null;
    }

    private synchronized void releaseBranch() {
        branchTaken = voted;
    }

    /** A request in the outer call's branch. If no participant responds, a retry reuses the branch, and the fence lets one commit. */
    final class Attempt implements OutgoingCall {

        private final URI target;

        Attempt(URI target) {
            this.target = target;
        }

        @Override
        public BranchScope scope() {
            return outer.scope();
        }

        @Override
        public boolean isEnlisted() {
            return true;
        }

        @Override
        public String header() {
            return outerHeader;
        }

        @Override
        public void onResponse(int status, Function<String, @Nullable List<String>> headers) {
            List<String> branches = headers.apply(BranchesHeader.NAME);
            boolean mustVote = status / 100 == 2 && calls.isListed(target);
            if (!mustVote && (branches == null || branches.isEmpty())) {
                releaseBranch();
            } else {
                voted = true;
                outer.onResponse(status, headers);
            }
        }

        @Override
        public void onNoResponse(String problem) {
            releaseBranch();
        }

        @Override
        public BranchRefusedException onAbort(AbortHeader abort) {
            return outer.onAbort(abort);
        }

        @Override
        public boolean hasWork() {
            return outer.hasWork();
        }
    }
}
