package dev.concordat.coordinator.listeners;

import dev.concordat.protocol.internal.ListenerReport;
import dev.concordat.protocol.internal.ListenerReport.ListenerProgress;
import dev.concordat.protocol.internal.ListenerReport.ListeningCall;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Remembers the latest calls whose after-commit listeners have run. Only the leader's memory has them, so a lost report makes an
 * initiator wait for {@link ListenerReport#LONGEST_WAIT}. Thread-safe.
 */
final class FinishedListeners {

    private static final int CAPACITY = 20_000;

    private final SequencedSet<ListeningCall> finished = new LinkedHashSet<>();

    synchronized ListenerProgress receive(ListenerReport report) {
        finished.addAll(report.finished());
        while (finished.size() > CAPACITY) {
            finished.removeFirst();
        }
        return new ListenerProgress(finished.containsAll(report.awaited()));
    }
}
