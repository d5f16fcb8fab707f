package dev.concordat.coordinator.cut;

import dev.concordat.protocol.CutRequest;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queued request. Times are monotonic milliseconds.
 *
 * @param since its arrival
 * @param checkFailingSince the first failed check since its last attempt, if any
 */
record CutWaiter(
        CutCall.Queued call,
        long since,
        Consumer<CutCall.Response> respond,
        @Nullable Long checkFailingSince) {

    CutWaiter withCheckFailingSince(@Nullable Long time) {
        return new CutWaiter(call, since, respond, time);
    }

    boolean isOverdue(long now) {
        return now - since >= CutRequest.MAX_WAIT.toMillis();
    }

    /** Whether writers of other clusters are paused for this request. */
    boolean hasGates() {
        return call instanceof CutCall.Take take && !take.gates().isEmpty();
    }

    void fail(String reason) {
        respond.accept(CutCall.Response.failed(reason));
    }
}
