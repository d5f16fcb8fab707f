package dev.concordat.participant.internal.recovery;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.transaction.branch.RecoveryPlan;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Spaces the inquiries about a saga step by a tenth of its age. The coordinators know every step and send its order, so an inquiry
 * matters only after an operator's resolution or a restore. Thread-safe.
 */
final class StepBackOff {

    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);
    private static final int AGE_DIVISOR = 10;
    private static final int MAX_STEPS = 100_000;

    private final LongSupplier nanoClock;
    private final ExpiringCache<BranchKey, Long> inquiredAt;

    StepBackOff(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.inquiredAt = new ExpiringCache<>(MAX_STEPS, MAX_PAUSE, nanoClock);
    }

    /** Returns whether an inquiry is due, and then begins the next pause. Other branches than steps are always due. */
    boolean tryInquire(RecoveryPlan.WaitingBranch waiting) {
        BranchKey key = waiting.branch();
        if (!StepIds.isStep(key.branch())) {
            return true;
        }
        long now = nanoClock.getAsLong();
        if (inquiredAt
                .get(key)
                .filter(last -> now - last < waiting.age().toNanos() / AGE_DIVISOR)
                .isPresent()) {
            return false;
        }
        inquiredAt.put(key, now);
        return true;
    }
}
