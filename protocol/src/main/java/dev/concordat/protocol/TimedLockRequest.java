package dev.concordat.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: body of {@code PUT /v1/locks/{name}}.
 *
 * @param holder identifies one acquirer; a request with the current holder's name renews the lock
 * @param ttl how long the lock is held, from the grant or the renewal
 * @param token the current fencing token, to renew the lock without ever acquiring it anew
 * @param maxWait how long to wait for the lock; null for not at all. Its JSON name is {@code wait}
 */
public record TimedLockRequest(
        String holder,
        Duration ttl,
        @Nullable Long token,
        @JsonProperty("wait") @Nullable Duration maxWait) {}
