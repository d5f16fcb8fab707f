package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.ParsedSql;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** What one caller has read and written: a global transaction in this instance, a plain request, or a plain local transaction. Thread-safe. */
final class History {

    /** Beyond this number, it remembers only which columns were read. */
    static final int MAX_ROWS = 10_000;

    private static final int MAX_KINDS_OF_WRITES = 1_000;

    private final Map<String, Map<RowShape, SeenRows>> reads = new HashMap<>();
    private final Map<OwnWrites.Kind, OwnWrites> writes = new HashMap<>();
    private final Map<RowCount.Selection, RowCount> counts = new HashMap<>();
    private final Map<String, Baseline> baselines = new HashMap<>(0);
    private final IntConsumer onGrowth;
    private int rows;

    /** {@code onGrowth} receives each change of the number of read and written rows. */
    History(IntConsumer onGrowth) {
        this.onGrowth = onGrowth;
    }

    History() {
        this(change -> {});
    }

    synchronized SeenRows rowsOf(RowShape shape, TransactionTrace.Moment now) {
        return reads.computeIfAbsent(shape.table().value(), table -> new HashMap<>(4))
                .computeIfAbsent(shape, any -> new SeenRows(shape, now));
    }

    /** Returns false if it has forgotten all rows instead. To keep older ones would hide that they were read again. */
    synchronized boolean add(SeenRows shape, SeenRow row) {
        if (rows == MAX_ROWS) {
            reads.values().forEach(shapes -> shapes.values().forEach(SeenRows::forget));
            onGrowth.accept(-rows);
            rows = 0;
            return false;
        }
        shape.add(row);
        rows++;
        onGrowth.accept(1);
        return true;
    }

    synchronized void addCount(RowCount.Selection selection, RowCount count) {
        int before = counts.size();
        if (before == MAX_ROWS) {
            counts.clear();
        }
        counts.put(selection, count);
        reads.computeIfAbsent(selection.table(), table -> new HashMap<>(4));
        onGrowth.accept(counts.size() - before);
    }

    synchronized void setBaseline(Name table, Baseline baseline) {
        baselines.put(table.value(), baseline);
    }

    synchronized boolean hasRead(Name table) {
        return reads.containsKey(table.value());
    }

    /** Returns what the caller may have read of the target's rows. */
    synchronized Recollection recall(Target target, Origin origin, TransactionTrace current) {
        Recollection recollection = new Recollection(target, current);
        reads.getOrDefault(target.table().value(), Map.of()).values().forEach(seen -> recollection.add(seen, origin));
        recollection.addBaseline(baselines.get(target.table().value()), origin);
        if (target.statement().isDelete()) {
            target.selection().map(counts::get).ifPresent(count -> recollection.addCount(count, origin));
        }
        return recollection;
    }

    /** {@code targets} is null if the changed rows are unknown. */
    synchronized void addWrite(OwnWrites.Kind kind, TransactionTrace.Moment at, @Nullable List<Target> targets) {
        if (writes.size() == MAX_KINDS_OF_WRITES) {
            // A transaction that never ends makes every later difference count as the caller's own.
            OwnWrites.Kind anything = OwnWrites.Kind.of(ParsedSql.UNKNOWN, new TransactionTrace());
            writes.clear();
            writes.put(anything, new OwnWrites(anything, at));
        }
        int kinds = writes.size();
        int keys = writes.computeIfAbsent(kind, any -> new OwnWrites(kind, at)).add(at, targets);
        onGrowth.accept(keys + writes.size() - kinds);
    }

    /** Whether a further transaction should have a history of its own, so that its writes stay distinct. */
    synchronized boolean isCrowded() {
        return writes.size() > MAX_KINDS_OF_WRITES / 2;
    }

    synchronized List<OwnWrites> writes() {
        return List.copyOf(writes.values());
    }
}
