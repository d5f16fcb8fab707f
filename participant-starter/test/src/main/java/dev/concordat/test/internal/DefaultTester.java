package dev.concordat.test.internal;

import dev.concordat.participant.autoconfigure.ConcordatConnectionDetails;
import dev.concordat.participant.internal.feature.idempotency.KeyDatabase;
import dev.concordat.participant.tcc.TccCompletedEvent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import dev.concordat.test.CallerTransaction;
import dev.concordat.test.ConcordatTester;
import dev.concordat.test.PublishedMessage;
import dev.concordat.test.internal.coordinator.Faults;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.test.internal.coordinator.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;

/** The handle for the coordinator of one application context. */
final class DefaultTester implements ConcordatTester {

    private static final Duration PHASE_TWO_TIMEOUT = Duration.ofSeconds(20);

    private final InMemoryCoordinator coordinator;
    private final ApplicationContext context;
    private final List<TccCompletedEvent> completed = new CopyOnWriteArrayList<>();
    private final Set<String> abandonedSagas = ConcurrentHashMap.newKeySet();
    private volatile int earlierTransactionCount;

    DefaultTester(InMemoryCoordinator coordinator, ApplicationContext context) {
        this.coordinator = coordinator;
        this.context = context;
    }

    @Override
    public void abortNextCommit() {
        coordinator.faults().add(Faults.Commit.ABORT);
    }

    @Override
    public void loseNextCommitResponse() {
        coordinator.faults().add(Faults.Commit.LOSE_RESPONSE);
    }

    @Override
    public void loseNextCommitRequest() {
        coordinator.faults().add(Faults.Commit.LOSE_REQUEST);
    }

    @Override
    public void holdPhaseTwo() {
        coordinator.faults().holdPhaseTwo(true);
    }

    @Override
    public void releasePhaseTwo() {
        coordinator.faults().holdPhaseTwo(false);
        awaitPhaseTwo();
    }

    @Override
    public void expireSaga(TransactionId saga) {
        coordinator.transactions().expire(saga);
        awaitPhaseTwo();
    }

    @Override
    public void retrySaga(TransactionId saga) {
        coordinator.transactions().retry(saga);
        awaitPhaseTwo();
    }

    private void awaitPhaseTwo() {
        if (!coordinator.faults().isHolding()
                && !Wait.until(PHASE_TWO_TIMEOUT, () -> inPhaseTwo().isEmpty())) {
            throw new AssertionError("Phase two did not complete within " + PHASE_TWO_TIMEOUT + ": " + inPhaseTwo());
        }
    }

    /** Returns this test's transactions whose decision some branch has not acknowledged, except sagas that wait for an operator. */
    List<TransactionView> inPhaseTwo() {
        return transactions().stream()
                .filter(view ->
                        view.status().equals("committing") || view.status().equals("aborting"))
                .filter(view -> !hasFailedCancel(view))
                .toList();
    }

    private static boolean hasFailedCancel(TransactionView view) {
        return view.branches().stream()
                .anyMatch(branch -> branch.kind() != null
                        && branch.state().equals("hazard")
                        && (view.reason() != null || branch.vote() == null));
    }

    @Override
    public void duplicatePhaseTwo() {
        coordinator.faults().duplicatePhaseTwo();
    }

    @Override
    public void failNextSnapshot() {
        coordinator.faults().failNextSnapshot();
    }

    @Override
    public void forgetIdempotencyKeys() {
        context.getBean(KeyDatabase.class).clear();
    }

    @Override
    public CallerTransaction begin() {
        return new ScriptedTransaction(coordinator.transactions(), context);
    }

    @Override
    public List<TransactionView> transactions() {
        return coordinator.transactions().views().stream()
                .skip(earlierTransactionCount)
                .toList();
    }

    /** Ignores a saga that an earlier test left suspended, whose deadline may pass at any time. */
    @EventListener
    void record(TccCompletedEvent event) {
        if (!abandonedSagas.contains(event.branch().transaction().value())) {
            completed.add(event);
        }
    }

    @Override
    public List<String> cancelledBranches() {
        return completed.stream()
                .filter(event -> !event.confirmed())
                .map(TccCompletedEvent::name)
                .toList();
    }

    @Override
    public List<String> confirmedBranches() {
        return completed.stream()
                .filter(TccCompletedEvent::confirmed)
                .map(TccCompletedEvent::name)
                .toList();
    }

    @Override
    public List<PublishedMessage> publishedMessages() {
        return context.getBean(OutboxRecorder.class).published();
    }

    @Override
    public ConcordatConnectionDetails connectionDetails() {
        return context.getBean(ConcordatConnectionDetails.class);
    }

    /** Removes the faults, and forgets the results of the test that has ended. */
    void reset() {
        coordinator.faults().reset();
        transactions().stream()
                .filter(view -> Boolean.TRUE.equals(view.saga()) && view.decision() == null)
                .forEach(view -> abandonedSagas.add(view.transaction()));
        completed.clear();
        context.getBeanProvider(OutboxRecorder.class).ifAvailable(OutboxRecorder::reset);
        earlierTransactionCount = coordinator.transactions().views().size();
    }
}
