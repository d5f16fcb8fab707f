package dev.concordat.coordinator.lra;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the LRA coordinator.
 *
 * @param url the prefix of LRA ids, or null to derive it from the request
 * @param awaitLimit how long a close or cancel request waits for the callbacks
 * @param maxTimeLimit the longest time limit, which also applies if the client sets none
 */
public record LraSettings(@Nullable String url, Duration awaitLimit, Duration maxTimeLimit) {

    /** The path of the API. Clients search an LRA's id for it to find the coordinator. */
    public static final String PATH = "/lra-coordinator";
}
