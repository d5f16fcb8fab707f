package dev.concordat.coordinator.simulation;

import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records a run: always as a fingerprint of all events, and as text only on request. */
final class Trace {

    private static final int MAX_LINES = 400;

    private record Line(long at, @Nullable TransactionId id, String text) {}

    private final EventQueue eventQueue;
    private final boolean verbose;
    private final List<Line> lines = new ArrayList<>();
    private long hash = 1_125_899_906_842_597L;

    Trace(EventQueue eventQueue, boolean verbose) {
        this.eventQueue = eventQueue;
        this.verbose = verbose;
    }

    void mark(long value) {
        hash = (hash ^ (value + eventQueue.now() * 0x9E3779B97F4A7C15L)) * 0xD6E8FEB86659FD93L;
        hash ^= hash >>> 32;
    }

    long hash() {
        return hash;
    }

    /**
     * Records an event as text.
     *
     * @param id the affected transaction; null if the event affects all, such as a crash
     */
    void log(@Nullable TransactionId id, Supplier<String> text) {
        if (verbose) {
            lines.add(new Line(eventQueue.now(), id, text.get()));
        }
    }

    /** Returns the last events that affected this transaction. */
    String about(@Nullable TransactionId id) {
        List<Line> chosen = lines.stream()
                .filter(line -> id == null || line.id() == null || line.id().equals(id))
                .toList();
        StringBuilder text = new StringBuilder();
        for (Line line : chosen.subList(Math.max(0, chosen.size() - MAX_LINES), chosen.size())) {
            text.append("\n  ").append(line.at()).append("  ").append(line.text());
        }
        return text.toString();
    }
}
