package dev.concordat.protocol.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The response to {@code GET /v1/transactions/{id}/waits}: the database locks for which the transaction's statements wait. */
public record CurrentWaits(List<CurrentWait> items) {

    /**
     * One waiting statement.
     *
     * @param tables the tables of the lock, if known
     * @param holder the transaction that holds the lock, if it is known and the caller may see it
     */
    public record CurrentWait(
            String participant,
            @Nullable String tables,
            @Nullable String holder) {}
}
