package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.FinishesHeader;
import dev.concordat.protocol.internal.PreferHeader;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a commit request expects of the coordinator.
 *
 * @param await whether the response waits briefly for the branches
 * @param finisherChannel the poll channel of this instance if it commits all branches itself, or null
 * @param requiresReceipts see {@link dev.concordat.protocol.internal.ReceiptTotals#required}
 */
record CommitMode(boolean await, @Nullable String finisherChannel, boolean requiresReceipts) {

    /** The time needed for a decision and the subsequent wait for the branches. */
    private static final Duration MIN_AWAIT_TIMEOUT = AwaitHeader.LONGEST.multipliedBy(2);

    /** Returns the given headers with those of this mode. The wait is omitted if it might exceed the timeout. */
    Map<String, String> headers(Map<String, String> others, Duration timeout) {
        Map<String, String> headers = new HashMap<>(others);
        headers.put(
                PreferHeader.NAME,
                requiresReceipts ? PreferHeader.MINIMAL + ", " + PreferHeader.RECEIPTS_REQUIRED : PreferHeader.MINIMAL);
        if (finisherChannel != null) {
            headers.put(FinishesHeader.NAME, finisherChannel);
        } else if (await && timeout.compareTo(MIN_AWAIT_TIMEOUT) > 0) {
            headers.put(AwaitHeader.NAME, AwaitHeader.COMPLETION);
        }
        return headers;
    }
}
