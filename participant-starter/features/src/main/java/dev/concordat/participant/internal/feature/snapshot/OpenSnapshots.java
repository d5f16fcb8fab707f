package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.protocol.CutOrder;
import dev.concordat.protocol.DatabaseSnapshot;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The exports that this instance holds, limited in number and age. Orders may arrive twice, late or never. Thread-safe. */
final class OpenSnapshots {

    private static final int MAX_ENDED = 1_000;

    private final int limit;
    private final LongSupplier nanos;
    private final Map<String, Held> open = new ConcurrentHashMap<>();
    private final ExpiringCache<String, Boolean> ended;

    private record Held(SnapshotSource.Export export, Set<String> readers, long deadline) {}

    OpenSnapshots(int limit, LongSupplier nanos) {
        this.limit = limit;
        this.nanos = nanos;
        this.ended = new ExpiringCache<>(MAX_ENDED, Duration.ofMinutes(1), nanos);
    }

    /** Returns the snapshots of an order, which are exported at most once. */
    synchronized List<DatabaseSnapshot> open(CutOrder order, Supplier<SnapshotSource.Export> exporter) {
        expire();
        Held held = open.get(order.id());
        if (held == null) {
            if (ended.get(order.id()).isPresent()) {
                throw new IllegalStateException("the snapshot was already released");
            }
            if (open.size() >= limit) {
                throw new IllegalStateException(
                        "the limit of " + limit + " open snapshots is reached. Shorten the reads");
            }
            held = new Held(
                    exporter.get(),
                    new HashSet<>(order.readers()),
                    nanos.getAsLong() + order.timeout().toNanos());
            open.put(order.id(), held);
        }
        return held.export().snapshots();
    }

    /** Releases the order's readers, and the export with the last one. */
    synchronized void release(CutOrder order) {
        Held held = open.get(order.id());
        if (held != null) {
            order.readers().forEach(held.readers()::remove);
        }
        if (held == null || held.readers().isEmpty()) {
            end(order.id());
        }
    }

    synchronized void end(String id) {
        ended.put(id, true);
        Held held = open.remove(id);
        if (held != null) {
            held.export().release().run();
        }
    }

    void expire() {
        open.forEach((id, held) -> {
            if (nanos.getAsLong() - held.deadline() >= 0) {
                end(id);
            }
        });
    }

    synchronized void endAll() {
        open.keySet().forEach(this::end);
    }

    int size() {
        return open.size();
    }
}
