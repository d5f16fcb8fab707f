package dev.concordat.coordinator.cli.client;

import dev.concordat.protocol.internal.Sleep;
import java.time.Duration;

/** Sleeps between two checks. */
public final class Pause {

    private Pause() {}

    public static void sleep(Duration duration) {
        if (!Sleep.unlessInterrupted(duration)) {
            throw new ClientFailure("It was interrupted", "Try again");
        }
    }
}
