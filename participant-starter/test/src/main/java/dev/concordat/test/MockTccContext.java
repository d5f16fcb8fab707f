package dev.concordat.test;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CancelReasons;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import dev.concordat.participant.tcc.TccContext;
import dev.concordat.protocol.BranchId;
import dev.concordat.test.internal.coordinator.Transactions;

/**
 * Supplies {@link TccContext#current()} on this thread until it is closed, so that a unit test can call a try and its handlers without
 * Spring. Each one has a new idempotency key.
 */
public final class MockTccContext implements AutoCloseable {

    private final BranchKey branch = new BranchKey(Transactions.newId(), new BranchId("1"));
    private final BranchScope.Binding running = TccCalls.bind(branch);
    private final BranchScope.Binding cancelling;

    private MockTccContext(CancelReason reason) {
        cancelling = CancelReasons.bind(branch, () -> reason);
    }

    /** Opens a context whose cancel reason is {@code FAILED}. */
    public static MockTccContext open() {
        return open(new CancelReason(CancelReason.Kind.FAILED, null));
    }

    /** Opens a context in which a cancel handler reads this reason. */
    public static MockTccContext open(CancelReason reason) {
        return new MockTccContext(reason);
    }

    /** Returns the key that the code under test gets from {@link TccContext#idempotencyKey()}. */
    public String idempotencyKey() {
        return new TccContext(branch).idempotencyKey();
    }

    @Override
    public void close() {
        cancelling.close();
        running.close();
    }
}
