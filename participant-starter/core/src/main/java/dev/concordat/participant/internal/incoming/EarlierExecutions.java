package dev.concordat.participant.internal.incoming;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.context.ScopeExtension;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import java.time.Duration;

/**
 * Remembers the recent calls at this instance that may have reached held branches. A proxy or HTTP client can repeat a
 * call and discard the first response, so the repeat must report what the first wrote there. Thread-safe.
 */
public final class EarlierExecutions {

    private final ExpiringCache<BranchKey, BranchRegistry> calls =
            new ExpiringCache<>(10_000, Duration.ofMinutes(5), System::nanoTime);

    void onOpen(TransactionHeader call, BranchScope scope, boolean mayHold) {
        BranchKey key = scope.key(call.branch());
        calls.get(key).ifPresent(scope.branches()::replaceExecution);
        if (mayHold || call.prepare() == PrepareMode.ON_REQUEST) {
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
