package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeExtension;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.Vote;
import java.time.Duration;

/**
 * Remembers the recent calls at this instance. A proxy or HTTP client can send another request with the id of a call and discard the
 * first response, so the later one must report what the first wrote. For held branches, this protects the transactions in which
 * receipts do not apply. Thread-safe.
 */
public final class EarlierExecutions {

    private final ExpiringCache<BranchKey, BranchRegistry> calls =
            new ExpiringCache<>(10_000, Duration.ofMinutes(5), System::nanoTime);

    private final ExpiringCache<BranchKey, Boolean> writes =
            new ExpiringCache<>(10_000, Duration.ofMinutes(5), System::nanoTime);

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

    private static BranchKey keyOf(BranchScope scope) {
        return scope.key(scope.branches().ownBranch().orElseThrow());
    }

    /** Makes a repeat report the held branches that an earlier execution has reached. */
    void onOpen(TransactionHeader call, BranchScope scope) {
        BranchKey key = scope.key(call.branch());
        calls.get(key).ifPresent(scope.branches()::replaceExecution);
        if (call.prepare() == PrepareMode.ON_REQUEST) {
            calls.put(key, scope.branches());
            return;
        }
        // A nested callee may hold its branch even if the initiator did not ask for that.
        scope.extend(new ScopeExtension() {
            @Override
            public TransactionHeader beforeCall(TransactionHeader nested) {
                calls.put(key, scope.branches());
                return nested;
            }
        });
    }
}
