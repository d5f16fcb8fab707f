package dev.concordat.coordinator.history;

import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.LogTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the history. Every method blocks, may throw any exception while the database is unavailable, and can be
 * repeated by any node, concurrently or later.
 */
interface HistoryStore {

    /** Creates or migrates the tables for this version. Must be called first. */
    void migrate();

    /**
     * Returns the time before which every completed transaction is stored or lies in a gap; null if nothing was ever
     * written.
     */
    @Nullable
    LogTime writtenUntil();

    /**
     * Stores transactions. An existing row is replaced only by one with more information.
     *
     * @param until with these transactions, all that completed before this time are stored
     */
    void write(List<? extends Decided> transactions, LogTime until);

    /** Stores operator actions. Existing rows are left unchanged. */
    void record(List<OperatorAction> actions);

    /**
     * Records a gap of lost transactions. Does nothing if another writer has advanced the position meanwhile.
     *
     * @param written the value that {@link #writtenUntil} returned
     * @param gap the creation times of the lost transactions
     * @param until the time from which the state retains every transaction
     */
    void recordGap(@Nullable LogTime written, GapView gap, LogTime until);

    /** Moves the position back from {@code written}. Does nothing if another writer has changed it meanwhile. */
    void resetPosition(LogTime written, LogTime until);
}
