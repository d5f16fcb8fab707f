package dev.concordat.participant.spi;

import dev.concordat.participant.branch.BranchKey;
import java.time.Duration;

/**
 * A branch that waits for its outcome.
 *
 * @param age the time since it was prepared
 * @param timeout the {@link Enlistment#timeLeft()} at that time. An older branch aborts its transaction if that is undecided
 */
public record PreparedBranch(BranchKey branch, Duration age, Duration timeout) {

    /** Returns whether the branch has waited longer than its timeout. */
    public boolean isExpired() {
        return age.compareTo(timeout) > 0;
    }
}
