package dev.concordat.test.internal;

import dev.concordat.participant.autoconfigure.ConcordatConnectionDetails;
import dev.concordat.participant.internal.idempotency.KeyDatabase;
import dev.concordat.participant.tcc.TccCompletedEvent;
import dev.concordat.protocol.TransactionView;
import dev.concordat.test.CallerTransaction;
import dev.concordat.test.ConcordatTester;
import dev.concordat.test.PublishedMessage;
import dev.concordat.test.internal.coordinator.Faults;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.test.internal.coordinator.Wait;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;

/** The handle for the coordinator of one application context. */
final class DefaultTester implements ConcordatTester {

    private static final Duration PHASE_TWO_TIMEOUT = Duration.ofSeconds(20);

    private final InMemoryCoordinator coordinator;
    private final ApplicationContext context;
    private final List<TccCompletedEvent> completed = new CopyOnWriteArrayList<>();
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
        if (!Wait.until(PHASE_TWO_TIMEOUT, () -> inPhaseTwo().isEmpty())) {
            throw new AssertionError("Phase two did not complete within " + PHASE_TWO_TIMEOUT + ": " + inPhaseTwo());
        }
    }

    /** Returns this test's transactions whose decision some branch has not acknowledged. */
    List<TransactionView> inPhaseTwo() {
        return transactions().stream()
                .filter(view ->
                        view.status().equals("committing") || view.status().equals("aborting"))
                .toList();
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

    @EventListener
    void record(TccCompletedEvent event) {
        completed.add(event);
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
        return context.getBeanProvider(RecordedMessages.class).stream()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "Recording messages needs dev.concordat:concordat-outbox on the class path"))
                .published();
    }

    @Override
    public ConcordatConnectionDetails connectionDetails() {
        return context.getBean(ConcordatConnectionDetails.class);
    }

    /** Removes the faults, and forgets the results of the test that has ended. */
    void reset() {
        coordinator.faults().reset();
        completed.clear();
        context.getBeanProvider(RecordedMessages.class).ifAvailable(RecordedMessages::reset);
        earlierTransactionCount = coordinator.transactions().views().size();
    }
}
