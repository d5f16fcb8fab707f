package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.Conflict;
import dev.concordat.participant.internal.transaction.context.BranchScope;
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
 * the response that they return. Its branch therefore belongs to the first request, and to its retries until a participant
 * responds; the fence lets one of those commit. Every other request gets its own branch. Thread-safe.
 */
public final class InnerRequests {

    private static final int FIRST_SERVER_ERROR = 500;

    private final CallOpener calls;
    private final OutgoingCall outer;
    private final URI outerAddress;
    private final String outerHeader;

    /** The last request in the outer call's branch; null if none may have reached a participant. */
    private @Nullable Attempt last;

    private boolean used;
    private boolean voted;
    private boolean hasOtherRequests;

    public InnerRequests(CallOpener calls, OutgoingCall outer, URI outerAddress, String outerHeader) {
        this.calls = calls;
        this.outer = outer;
        this.outerAddress = outerAddress;
        this.outerHeader = outerHeader;
    }

    /** Opens the exchange of a request that has passed all interceptors. Returns empty for an excluded host. */
    public synchronized Optional<OutgoingCall> open(String method, URI target, @Nullable String header) {
        used = true;
        Attempt earlier = last;
        if (earlier == null
                ? outerHeader.equals(header) || calls.isListed(target)
                : !voted && earlier.isRepeatedBy(method, target)) {
            calls.checkSharedBranch(outer.scope(), outerHeader, method, target, false);
            last = new Attempt(method, target, earlier != null);
            return Optional.of(last);
        }
        hasOtherRequests = true;
        // Below a load balancer, the address is that of an instance of the listed service.
        boolean sameService = earlier != null
                && (Objects.equals(target.getRawAuthority(), earlier.target.getRawAuthority())
                        || Objects.equals(target.getRawPath(), earlier.target.getRawPath()));
        return calls.open(outer.scope(), method, sameService && calls.isUnlisted(target) ? outerAddress : target, null);
    }

    /** Returns the address by which repeats are recognized. It omits the host, because a retry may go to another instance. */
    public URI addressForRepeats(URI target) {
        String query = target.getRawQuery() == null ? "" : "?" + target.getRawQuery();
        return URI.create(
                outerAddress.getScheme() + "://" + outerAddress.getRawAuthority() + target.getRawPath() + query);
    }

    /** Whether any request has arrived here, so that the outer call may stand for another request than its own. */
    public synchronized boolean isUsed() {
        return used;
    }

    /** Call this when the interceptors return a response, which may not be that of the outer call's branch. */
    public synchronized void onReturn() {
        if (voted || !hasOtherRequests) {
            return;
        }
        if (last == null) {
            outer.abandon();
        } else {
            outer.noteCause(last.cause);
            outer.onNoResponse("an interceptor continued with another request");
        }
    }

    /** A request in the outer call's branch. */
    final class Attempt implements OutgoingCall {

        private final String method;
        private final URI target;
        private final boolean isRetry;
        private volatile boolean ended;
        private volatile @Nullable Throwable cause;

        Attempt(String method, URI target, boolean isRetry) {
            this.method = method;
            this.target = target;
            this.isRetry = isRetry;
        }

        /** While this one is in flight, only an equal read is a repeat, as in hedging. */
        boolean isRepeatedBy(String nextMethod, URI next) {
            return method.equals(nextMethod)
                    && Objects.equals(target.getRawPath(), next.getRawPath())
                    && (ended || (method.equals("GET") && Objects.equals(target.getRawQuery(), next.getRawQuery())));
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
            synchronized (InnerRequests.this) {
                ended = true;
                if (mustVote || (branches != null && !branches.isEmpty())) {
                    voted = true;
                    outer.onResponse(status, headers);
                } else if (status < FIRST_SERVER_ERROR && !voted && !isRetry) {
                    last = null;
                } else {
                    outer.markSent();
                }
            }
        }

        @Override
        public Optional<Conflict> conflict() {
            return outer.conflict();
        }

        @Override
        public void noteCause(@Nullable Throwable failure) {
            cause = failure;
        }

        @Override
        public void onNoResponse(String problem) {
            ended = true;
            if (!ConnectFailures.isCauseOf(cause)) {
                outer.markSent();
            }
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
