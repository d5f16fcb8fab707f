package dev.concordat.coordinator.cluster;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The body of a request to move log time back.
 *
 * @param now the operator's clock
 * @param wrongFor for how long the wrong clock may have created transaction ids
 * @param margin how far any other clock that creates ids may be ahead
 */
public record RewindRequest(
        Instant now, Duration wrongFor, @Nullable Duration margin) {}
