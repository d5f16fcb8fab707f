package dev.concordat.coordinator.cut;

import dev.concordat.protocol.CutRequest;
import java.util.function.Consumer;

/** A queued request. {@code since} is its arrival in monotonic milliseconds. */
record CutWaiter(CutCall.Queued call, long since, Consumer<CutCall.Response> respond) {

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
