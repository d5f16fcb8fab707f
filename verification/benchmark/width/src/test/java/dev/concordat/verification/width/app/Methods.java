package dev.concordat.verification.width.app;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.tcc.TccBranch;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** The methods that have the starter's annotations. */
class Methods {

    private final Store store;
    private final Services.Pending pending;

    record Line(int number, String item, long price) {}

    Methods(Store store, Services.Pending pending) {
        this.store = store;
        this.pending = pending;
    }

    @GlobalTransactional
    @Transactional(propagation = Propagation.SUPPORTS)
    public int global(IntSupplier work) {
        return work.getAsInt();
    }

    @GlobalTransactional(saga = true)
    @Transactional(propagation = Propagation.SUPPORTS)
    public int saga(IntSupplier work) {
        return work.getAsInt();
    }

    @GlobalTransactional(locks = "#p0")
    @Transactional
    public int locked(List<String> names, IntSupplier work) {
        return work.getAsInt();
    }

    @GlobalTransactional(snapshot = "callee")
    public int snapshot(IntSupplier work) {
        return work.getAsInt();
    }

    @GlobalTransactional(name = "keyed", idempotencyKey = "#p0")
    @Transactional
    public List<Line> keyed(String key, int lines) {
        store.write(0);
        return IntStream.range(0, lines)
                .mapToObj(number -> new Line(number, "item " + number, 100))
                .toList();
    }

    @TccBranch(name = "reserve", confirm = "confirm", cancel = "cancel")
    @Transactional
    public void reserve(int id) {
        store.write(id);
        if (Services.HAS_STARTER) {
            pending.count.incrementAndGet();
        }
    }

    public void confirm(int id) {
        pending.count.decrementAndGet();
    }

    public void cancel(int id) {
        store.undo(id);
    }
}
