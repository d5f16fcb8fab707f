package dev.concordat.participant.internal.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.context.ExpiringCache;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Spaces the attempts of failing handlers at this instance, however often orders and inquiries request them. Thread-safe. */
final class TccBackOff {

    private static final Duration FIRST = Duration.ofMillis(200);
    private static final Duration LONGEST = Duration.ofSeconds(10);
    private static final int MAX_BRANCHES = 20_000;

    private final LongSupplier nanos;
    private final ExpiringCache<BranchKey, Failure> failures;

    private record Failure(String error, long pause, long at) {}

    TccBackOff(LongSupplier nanos) {
        this.nanos = nanos;
        this.failures = new ExpiringCache<>(MAX_BRANCHES, Duration.ofHours(1), nanos);
    }

    /** Returns the last error while the next attempt is not due. */
    Optional<String> pausedBy(BranchKey branch) {
        return failures.get(branch)
                .filter(last -> nanos.getAsLong() - last.at() < last.pause())
                .map(Failure::error);
    }

    /** Doubles the branch's pause, and returns whether this error differs from its previous one. */
    boolean failed(BranchKey branch, String error) {
        Optional<Failure> last = failures.get(branch);
        long pause = last.map(before -> Math.min(2 * before.pause(), LONGEST.toNanos()))
                .orElse(FIRST.toNanos());
        failures.put(branch, new Failure(error, pause, nanos.getAsLong()));
        return last.filter(before -> before.error().equals(error)).isEmpty();
    }

    void succeeded(BranchKey branch) {
        failures.remove(branch);
    }
}
