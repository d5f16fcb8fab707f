package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.support.RecentIds;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeExtension;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.Vote;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/**
 * Remembers the recent calls at this instance. A proxy or HTTP client can send another request with the id of a call and discard the
 * first response, so the later one must report what the first wrote. For held branches, this protects the transactions in which
 * receipts do not apply. Thread-safe.
 */
public final class EarlierExecutions {

    private static final Duration RETENTION = Duration.ofMinutes(5);
    private static final int MAX_REACHED = 16;

    private final RecentIds<Execution> calls = new RecentIds<>(RETENTION, System::nanoTime);
    private final RecentIds<Boolean> writes = new RecentIds<>(RETENTION, System::nanoTime);

    /** Most executions reach the same few ids, such as {@code 1}, so they share their results. */
    private final ExpiringCache<List<String>, Supplier<Collection<String>>> results =
            new ExpiringCache<>(256, RETENTION, System::nanoTime);

    /** The held branches that one execution has reached. It must not keep the scope, with the application's objects, on the heap. */
    private static final class Execution {

        private volatile Supplier<Collection<String>> reached;

        Execution(BranchRegistry registry) {
            WeakReference<BranchRegistry> running = new WeakReference<>(registry);
            this.reached = () -> {
                BranchRegistry current = running.get();
                return current == null ? BranchRegistry.ANY_BRANCH : current.reachedBranches();
            };
        }
    }

    /** Remembers a successful execution if it has work that a commit would keep. */
    void onSuccess(BranchScope scope, BranchesHeader branches) {
        if (branches.branches().stream().anyMatch(entry -> entry.vote() == null || entry.vote() == Vote.PREPARED)) {
            writes.put(keyOf(scope), true);
        }
    }

    /** Refuses a successful execution that follows one with work, because the caller sees only one of their responses. */
    void refuseAfterWrite(BranchScope scope) {
        if (writes.get(keyOf(scope)).isPresent()) {
            scope.branches()
                    .setRollbackOnly(
                            AbortCode.LOST_CALL,
                            "an earlier request with the id of this call has succeeded, and a commit with this response"
                                    + " would lack its writes. A proxy, request factory or HTTP client below the"
                                    + " starter sent both. Send each request through the client that propagates the"
                                    + " transaction, and turn off retries of writes below it");
        }
    }

    private static String keyOf(BranchScope scope) {
        return scope.key(scope.branches().ownBranch().orElseThrow()).toString();
    }

    /** Makes a repeat report the held branches that an earlier execution has reached. */
    void onOpen(TransactionHeader call, BranchScope scope) {
        String key = scope.key(call.branch()).toString();
        calls.get(key).ifPresent(earlier -> scope.branches().replaceExecution(earlier.reached.get()));
        Execution execution = new Execution(scope.branches());
        boolean held = call.prepare() == PrepareMode.ON_REQUEST;
        if (held) {
            calls.put(key, execution);
        }
        scope.extend(new ScopeExtension() {
            @Override
            public TransactionHeader beforeCall(TransactionHeader nested) {
                // A nested callee may hold its branch even if the initiator did not ask for that.
                if (!held) {
                    calls.put(key, execution);
                }
                return nested;
            }

            @Override
            public void afterResponse(boolean mayCommit) {
                execution.reached = resultOf(scope.branches().reachedBranches());
            }
        });
    }

    private Supplier<Collection<String>> resultOf(Collection<String> reached) {
        List<String> ids = List.copyOf(reached.size() > MAX_REACHED ? BranchRegistry.ANY_BRANCH : reached);
        return results.getOrLoad(ids, () -> () -> ids);
    }
}
