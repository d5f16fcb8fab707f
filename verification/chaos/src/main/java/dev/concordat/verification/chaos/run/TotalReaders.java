package dev.concordat.verification.chaos.run;

import dev.concordat.sample.driver.TotalReads;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Reads the banks' total throughout a run, from snapshots and, as the negative control, without. */
final class TotalReaders {
    private static final Duration CONSISTENT_PAUSE = Duration.ofMillis(20);
    private static final Duration PLAIN_PAUSE = Duration.ofMillis(250);

    private final TotalReads consistent;
    private final TotalReads plain;
    private final int required;

    /** Takes the number of consistent reads that must succeed. Unless it is 0, a plain read must also be wrong. */
    TotalReaders(URI transferService, int required) {
        this.consistent = TotalReads.consistent(transferService);
        this.plain = TotalReads.plain(transferService);
        this.required = required;
    }

    /** Starts the readers: few, unless the run is about reads, because they take CPU time from the transfers. */
    CompletableFuture<Void> start(BooleanSupplier running) {
        return CompletableFuture.allOf(
                consistent.start(required == 0 ? 1 : 32, CONSISTENT_PAUSE, running),
                plain.start(1, PLAIN_PAUSE, running));
    }

    List<String> violations(boolean lastRound) {
        if (consistent.wrong() > 0) {
            return List.of("a consistent read saw part of a transfer: " + consistent);
        }
        if (lastRound && required > 0 && (consistent.succeeded() < required || plain.wrong() == 0)) {
            return List.of("the reads prove too little; raise chaos.minutes: " + counts());
        }
        return List.of();
    }

    Map<String, String> counts() {
        return Map.of("consistentReads", consistent.toString(), "plainReads", plain.toString());
    }
}
