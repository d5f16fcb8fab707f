package dev.concordat.protocol.internal.id;

import dev.concordat.protocol.TransactionId;
import java.security.SecureRandom;
import java.time.InstantSource;

/** Generates transaction ids. Thread-safe. */
public final class TransactionIds {

    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();

    public TransactionIds(InstantSource clock) {
        this.clock = clock;
    }

    public TransactionId next() {
        return notBefore(0);
    }

    /** Returns an id with the current time, or with the given time if that is later. */
    public TransactionId notBefore(long millis) {
        byte[] bits = new byte[TransactionId.RANDOM_BYTES];
        random.nextBytes(bits);
        return TransactionId.of(Math.max(millis, clock.millis()), bits);
    }
}
