package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.ClientFailure;
import java.time.Duration;

/** Sleeps between two checks. */
final class Pause {

    private Pause() {}

    static void sleep(Duration duration) {
        try {
            Thread.sleep(duration);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientFailure("It was interrupted", "Try again");
        }
    }
}
