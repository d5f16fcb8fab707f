package dev.concordat.participant.internal.initiator;

import dev.concordat.protocol.TransactionId;
import java.security.SecureRandom;
import java.time.Clock;

/** Generates transaction ids from the wall clock and a secure random source. Thread-safe. */
final class TransactionIds {

    private final Clock clock;
    private final SecureRandom random = new SecureRandom();

    TransactionIds(Clock clock) {
        this.clock = clock;
    }

    TransactionId next() {
        byte[] bytes = new byte[TransactionId.RANDOM_BYTES];
        random.nextBytes(bytes);
        return TransactionId.of(clock.millis(), bytes);
    }
}
