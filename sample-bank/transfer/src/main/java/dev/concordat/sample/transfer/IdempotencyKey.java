package dev.concordat.sample.transfer;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.springframework.data.annotation.Id;

/**
 * The stored state of an idempotency key.
 *
 * @param key the key that the client chose
 * @param request canonical form of the request that was sent with the key
 * @param attempt number of the latest attempt, the only one that may store a response
 * @param leasedUntil when another attempt may take over
 * @param status HTTP status of the response; absent until one is stored
 * @param body body of the response; absent until one is stored
 */
record IdempotencyKey(
        @Id String key,
        String request,
        int attempt,
        Instant leasedUntil,
        @Nullable Integer status,
        @Nullable String body) {}
