package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.ListenerReport;
import dev.concordat.protocol.internal.ListenerReport.ListenerProgress;
import dev.concordat.protocol.internal.ListenerReport.ListeningCall;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the calls whose after-commit listeners have run. Thread-safe. */
public final class FinishedListeners {

    private final Set<ListeningCall> finished = ConcurrentHashMap.newKeySet();
    private final Faults faults;

    FinishedListeners(Faults faults) {
        this.faults = faults;
    }

    ListenerProgress receive(ListenerReport report) {
        finished.addAll(report.finished());
        return new ListenerProgress(isComplete(report.awaited()));
    }

    /** Waits for the listeners that the branches of a committed transaction announce, as the starter's initiator does. */
    public void await(TransactionId transaction, List<BranchRequest> branches) {
        List<ListeningCall> awaited = ListenerReport.announcedBy(transaction, branches);
        Wait.until(ListenerReport.LONGEST_WAIT, () -> isComplete(awaited));
    }

    private boolean isComplete(List<ListeningCall> awaited) {
        return faults.isHolding() || finished.containsAll(awaited);
    }
}
