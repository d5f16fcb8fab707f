package dev.concordat.protocol;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: an instance of a participant registers or renews its lease.
 *
 * @param url base URL of the instance's callbacks; optional with a {@code channel}
 * @param channel name under which the instance polls for its orders ({@link PollRequest}); null if it receives callbacks
 * @param databases that the instance uses; null if it does not name them
 */
public record LeaseRequest(
        @Nullable String url,
        @Nullable Duration ttl,
        @Nullable String channel,
        @Nullable List<DatabaseRef> databases) {}
