package dev.concordat.verification.services.app;

import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.verification.services.store.Item;
import dev.concordat.verification.services.store.Store;
import org.springframework.transaction.annotation.Transactional;

/** The TCC tries, which are also the steps of sagas. */
class Reservations {

    private final Store store;

    Reservations(Store store) {
        this.store = store;
    }

    @TccBranch(name = "reserve", confirm = "confirm", cancel = "cancel")
    @Transactional
    public String reserve(int customer, Value value) {
        String item = Item.newId("reserved " + value.render());
        store.insert(customer, item);
        return item;
    }

    /** Returns the item if it is new, and otherwise an empty string, so that a cancel undoes only its own try. */
    @TccBranch(name = "find-or-reserve", cancel = "cancel")
    @Transactional
    public String findOrReserve(int customer, Value value) {
        return store.items(customer).isEmpty() ? reserve(customer, value) : "";
    }

    public void confirm(int customer, Value value) {
        store.insert(customer, Item.newId("confirmed " + value.render()));
    }

    public void cancel(int customer, Value value, String item) {
        if (!item.isEmpty()) {
            store.delete(item);
        }
    }
}
