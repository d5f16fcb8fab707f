package dev.concordat.outbox.internal.capture;

import dev.concordat.outbox.internal.store.HeldRows;
import dev.concordat.outbox.internal.store.OutboxStores;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.Enlistment;
import java.util.function.Supplier;

/** Begins the branches of {@link HeldRows}. */
public record HeldBranches(OutboxStores stores, Supplier<Enlister> enlister, Supplier<HeldRows> rows) {

    Enlistment enlist() {
        return enlister.get().enlist(rows.get(), "sending a message").orElseThrow();
    }
}
