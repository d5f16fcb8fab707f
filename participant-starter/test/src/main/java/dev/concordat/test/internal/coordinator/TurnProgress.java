package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.internal.TurnPrefix;

/**
 * What the branches and locks of a saga need to know of its turns.
 *
 * @param number the latest turn
 * @param tokenBefore the highest lock token when it started
 * @param lastCancelled the latest cancelled turn, or 0
 */
record TurnProgress(int number, boolean running, long tokenBefore, int lastCancelled) {

    static final TurnProgress FIRST = new TurnProgress(0, true, 0, 0);

    TurnProgress suspended() {
        return new TurnProgress(number, false, tokenBefore, lastCancelled);
    }

    TurnProgress cancelled() {
        return new TurnProgress(number, false, tokenBefore, number);
    }

    boolean isCancelled() {
        return number > 0 && lastCancelled == number;
    }

    boolean owns(String branch) {
        return TurnPrefix.turnOf(new BranchId(branch)) == number;
    }

    boolean cancels(String branch) {
        return isCancelled() && owns(branch);
    }

    /** Whether the branch belongs to a cancelled turn, or arrives after the cancellation of a later one. */
    boolean isStale(String branch, boolean isKnown) {
        int turn = TurnPrefix.turnOf(new BranchId(branch));
        return turn > 0 && (turn == lastCancelled || (turn < lastCancelled && !isKnown));
    }
}
