package dev.concordat.outbox.internal.capture;

import dev.concordat.outbox.internal.store.HeldRows;
import dev.concordat.outbox.internal.store.OutboxStore;
import dev.concordat.outbox.internal.store.OutboxStores;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.Enlistment;
import java.util.function.Supplier;

/** Begins the branches of {@link HeldRows}, for the messages that {@code conversation} does not store. */
public record HeldBranches(
        OutboxStores stores, Supplier<Enlister> enlister, Supplier<HeldRows> rows, ConversationMessages conversation) {

    private static final String OPT_OUT =
            "give up atomicity by sending in another bean's method with @GlobalTransactional(propagation = NOT_SUPPORTED)";

    Enlistment enlist() {
        return enlister.get().enlist(rows.get(), "sending a message").orElseThrow();
    }

    /** Returns the database for messages that are sent without one. */
    OutboxStore defaultStore() {
        return stores.all().stream()
                .findFirst()
                .orElseThrow(() -> Outbox.refusal(
                        "the outbox has no database for the message. Add a DataSource that participates, or "
                                + OPT_OUT));
    }

    /** Rejects a message that could not be stored because a table is missing. */
    void requireTables() {
        try {
            stores.requireTables();
        } catch (InvalidSettingException e) {
            throw Outbox.refusal("the message is not sent. " + e.getMessage() + " Otherwise, " + OPT_OUT);
        }
    }
}
