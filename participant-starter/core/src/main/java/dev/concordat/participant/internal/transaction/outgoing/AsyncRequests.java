package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeExtension;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the requests of a scope that have passed a hook, and that their client may send on any thread. Thread-safe. */
public final class AsyncRequests implements ScopeExtension {

    private final AtomicInteger inFlight = new AtomicInteger();

    private AsyncRequests() {}

    /** Counts a request until {@link #end()} is called on the result. */
    public static AsyncRequests begin(BranchScope scope) {
        AsyncRequests requests = scope.extension(AsyncRequests.class).orElseGet(() -> addTo(scope));
        requests.inFlight.incrementAndGet();
        return requests;
    }

    private static AsyncRequests addTo(BranchScope scope) {
        synchronized (scope) {
            return scope.extension(AsyncRequests.class).orElseGet(() -> {
                AsyncRequests added = new AsyncRequests();
                scope.extend(added);
                return added;
            });
        }
    }

    static boolean isAnyInFlight(BranchScope scope) {
        return scope.extension(AsyncRequests.class)
                .filter(requests -> requests.inFlight.get() > 0)
                .isPresent();
    }

    public void end() {
        inFlight.decrementAndGet();
    }
}
