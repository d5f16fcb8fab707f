package dev.concordat.protocol;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: whether a request is running in an active saga.
 *
 * @param state {@value #RUNNING}, {@value #CANCELLING} while a failed turn is being undone, or {@value #SUSPENDED}
 * @param turn the number of the running or latest turn; the begin is 0
 * @param since when the saga entered this state
 * @param expiresAt when the running request is presumed dead; absent in turn 0 and while suspended
 * @param lastCancelled the latest turn that was cancelled, or 0; coordinators always send it
 */
public record SagaView(
        String transaction,
        @Nullable String name,
        String state,
        int turn,
        Instant since,
        @Nullable Instant expiresAt,
        @Nullable Integer lastCancelled) {

    public static final String RUNNING = "running";
    public static final String CANCELLING = "cancelling";
    public static final String SUSPENDED = "suspended";
}
