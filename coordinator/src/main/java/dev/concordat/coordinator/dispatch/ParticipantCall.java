package dev.concordat.coordinator.dispatch;

import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One request to one participant instance.
 *
 * @param address the base address
 * @param instance the intended instance, or null if any instance can respond. It lets a successor at the same address
 *     detect that the request is not meant for it
 * @param branches at most {@link dev.concordat.protocol.Limits#MAX_CALLBACK_BRANCHES}
 * @param traces the trace context of each transaction that has one
 * @param timeout the timeout of the whole call
 */
public record ParticipantCall(
        String address,
        @Nullable String instance,
        Verb verb,
        List<BranchKey> branches,
        Map<TransactionId, TraceParent> traces,
        Duration timeout) {

    /** Returns this request with a timeout of at most {@code max}. */
    public ParticipantCall withMaxTimeout(Duration max) {
        return timeout.compareTo(max) <= 0 ? this : new ParticipantCall(address, instance, verb, branches, traces, max);
    }
}
