package dev.concordat.coordinator.log;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the node immediately, without a graceful shutdown. Used when its log or state can no longer be trusted, so that
 * it sends no further response (R9).
 */
@FunctionalInterface
public interface Halt {

    /** Exit code of a process whose log cannot be written, read or applied. */
    int EXIT_CODE = 2;

    /** Maximum time that the process may take to log why it halts. */
    Duration LAST_WORDS = Duration.ofSeconds(1);

    /**
     * Stops the node. Callers must act as if this did not return, although a test implementation may.
     *
     * @param reason the explanation for the operator
     */
    void halt(String reason, @Nullable Throwable cause);

    /** Returns an implementation that ends this process with {@link #EXIT_CODE} without running shutdown hooks. */
    static Halt process() {
        Logger logger = LoggerFactory.getLogger(Halt.class);
        return (reason, cause) -> {
            // Log on a separate thread: the log output may be blocked, like the disk that caused the halt.
            Thread saying = Thread.ofPlatform().daemon().name("last-words").unstarted(() -> logger.atError()
                    .setCause(cause)
                    .addKeyValue("reason", reason)
                    .log("Node halts"));
            try {
                saying.start();
                saying.join(LAST_WORDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                Runtime.getRuntime().halt(EXIT_CODE);
            }
        };
    }
}
