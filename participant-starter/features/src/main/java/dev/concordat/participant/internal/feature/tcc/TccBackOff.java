package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Spaces the attempts of failing handlers at this instance, however often orders and inquiries request them. Thread-safe. */
final class TccBackOff {

    private static final Duration INITIAL_DELAY = Duration.ofMillis(200);
    private static final Duration MAX_DELAY = Duration.ofSeconds(10);
    private static final int MAX_BRANCHES = 20_000;

    private final LongSupplier nanoClock;
    private final ExpiringCache<BranchKey, Failure> failures;

    private record Failure(String error, long pause, long failedAt) {}

    TccBackOff(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.failures = new ExpiringCache<>(MAX_BRANCHES, Duration.ofHours(1), nanoClock);
    }

    /** Returns the last error while the next attempt is not due. */
    Optional<String> pauseReason(BranchKey branch) {
        return failures.get(branch)
                .filter(last -> nanoClock.getAsLong() - last.failedAt() < last.pause())
                .map(Failure::error);
    }

    /** Doubles the branch's pause, and returns whether this error differs from its previous one. */
    boolean recordFailure(BranchKey branch, String error) {
        Optional<Failure> last = failures.get(branch);
        long pause = last.map(previous -> Math.min(2 * previous.pause(), MAX_DELAY.toNanos()))
                .orElse(INITIAL_DELAY.toNanos());
        failures.put(branch, new Failure(error, pause, nanoClock.getAsLong()));
        return last.filter(previous -> previous.error().equals(error)).isEmpty();
    }

    void recordSuccess(BranchKey branch) {
        failures.remove(branch);
    }
}
