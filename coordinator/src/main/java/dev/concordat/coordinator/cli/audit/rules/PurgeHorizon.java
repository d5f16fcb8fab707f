package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Determines which fence rows the participants may have purged. They purge only rows past their retention whose
 * transaction the coordinators have forgotten. So a transaction that the coordinators know has all its rows, unless a
 * restore brought it back.
 *
 * @param before transactions created earlier are past the retention; null if purging is switched off
 * @param restoredUntil transactions created up to then may come from a backup; null if there was no restore
 */
public record PurgeHorizon(
        @Nullable Instant before, @Nullable Instant restoredUntil) {

    /** Nothing is ever purged. */
    public static final PurgeHorizon OFF = new PurgeHorizon(null, null);

    /** A retention of zero means that purging is switched off. */
    public static PurgeHorizon at(Instant now, Duration retention, @Nullable Instant restoredUntil) {
        return retention.isZero() ? OFF : new PurgeHorizon(now.minus(retention), restoredUntil);
    }

    /** Whether a missing row of this transaction proves nothing. */
    boolean mayHaveRemoved(TransactionId transaction, ReportedStatus status) {
        Instant created = transaction.createdAt();
        boolean restored = restoredUntil != null && !created.isAfter(restoredUntil);
        return before != null && created.isBefore(before) && (restored || !(status instanceof ReportedStatus.Known));
    }
}
