package dev.concordat.participant.internal.jdbc.dialect;

import java.util.function.Supplier;
import org.springframework.dao.DataAccessException;

/** Lets a write on the connections of phase two outlast their short lock timeout. */
public final class LockWaits {

    private LockWaits() {}

    /** Repeats the write after each lock timeout, for a limited time. A failed attempt must leave nothing behind. */
    public static <T> T repeat(Supplier<T> write) {
        long start = System.nanoTime();
        while (true) {
            try {
                return write.get();
            } catch (DataAccessException e) {
                if (!SqlStates.isLockTimeout(e) || System.nanoTime() - start > Wait.REPETITIONS.toNanos()) {
                    throw e;
                }
            }
        }
    }
}
