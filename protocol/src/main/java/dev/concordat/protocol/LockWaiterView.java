package dev.concordat.protocol;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: a request that waits for a lock, for either a {@code holder} or a {@code transaction}.
 *
 * @param until when the request stops waiting
 */
public record LockWaiterView(
        @Nullable String holder, @Nullable String transaction, Instant since, Instant until) {}
