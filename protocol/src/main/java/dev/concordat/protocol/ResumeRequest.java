package dev.concordat.protocol;

import java.time.Duration;

/**
 * Wire record: starts the next turn of a suspended saga.
 *
 * @param turn one more than that of the {@link SagaView}
 * @param claim a unique name, which a repetition of the request keeps
 * @param timeout the time after which the request that runs the turn is presumed dead
 */
public record ResumeRequest(int turn, String claim, Duration timeout) {}
