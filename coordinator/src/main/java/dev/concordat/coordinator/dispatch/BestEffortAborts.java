package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.StateView;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/** Sends one abort order to a branch that its decision does not list. If that fails, the branch's inquiry ends it. Thread-safe. */
final class BestEffortAborts {

    private static final int MAX_IN_FLIGHT = 256;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final StateView view;
    private final Gateway gateway;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);

    BestEffortAborts(StateView view, Gateway gateway) {
        this.view = view;
        this.gateway = gateway;
    }

    /** Returns immediately. */
    void send(TransactionId transaction, BranchSpec branch) {
        if (inFlight.tryAcquire()) {
            Thread.ofVirtual().name("abort-uncounted").start(() -> {
                try {
                    post(transaction, branch);
                } finally {
                    inFlight.release();
                }
            });
        }
    }

    private void post(TransactionId transaction, BranchSpec branch) {
        CoordinatorState state = view.applied();
        CallTarget target = new CallTarget(branch.participant(), null, branch.instance());
        String address = new InstanceSelector(target, 0).next(state, state.now().millis());
        if (address != null) {
            List<BranchKey> keys = List.of(new BranchKey(transaction, branch.branch()));
            gateway.post(new ParticipantCall(address, branch.instance(), Verb.ABORT, keys, Map.of(), TIMEOUT));
        }
    }
}
