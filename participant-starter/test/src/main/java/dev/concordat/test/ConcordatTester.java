package dev.concordat.test;

import dev.concordat.participant.autoconfigure.ConcordatConnectionDetails;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.util.List;

/**
 * Controls the in-memory coordinator of a {@link ConcordatTest}. Scripted faults and recorded results are reset after
 * each test. Thread-safe.
 */
public interface ConcordatTester {

    /** Makes the coordinator abort the next commit. The initiator gets a {@code GlobalTransactionAbortedException}. */
    void abortNextCommit();

    /** Loses the response to the next commit. The transaction commits, and the initiator gets an {@code UnknownOutcomeException}. */
    void loseNextCommitResponse();

    /** Loses the next commit request. The transaction aborts, and the initiator gets an {@code UnknownOutcomeException}. */
    void loseNextCommitRequest();

    /** Withholds decisions from the participants, whose branches stay prepared until {@link #releasePhaseTwo()}. */
    void holdPhaseTwo();

    /** Delivers the withheld decisions, and waits until the participants have executed them. */
    void releasePhaseTwo();

    /** Delivers every decision twice, as a coordinator may after a leader change. */
    void duplicatePhaseTwo();

    /** Makes the next consistent read fail with a {@code SnapshotUnavailableException} before its method runs. */
    void failNextSnapshot();

    /** Deletes the application's idempotency keys, as if their retention had passed. Like other rows, they outlive a test. */
    void forgetIdempotencyKeys();

    /** Aborts an open saga as if its deadline had passed, and waits until its cancels have run or stopped at a hazard. */
    void expireSaga(TransactionId saga);

    /** Continues a saga that a {@code CannotCancelException} has stopped, as an operator's {@code retry} does, and waits likewise. */
    void retrySaga(TransactionId saga);

    /** Begins a transaction in which the test is the initiator and calls the application's endpoints. */
    CallerTransaction begin();

    /** Returns the transactions that reached the coordinator in this test, oldest first. One without work never does. */
    List<TransactionView> transactions();

    /** Returns the names of the TCC branches whose cancel has completed in this test, in that order. */
    List<String> cancelledBranches();

    /** Returns the names of the TCC branches whose confirm has completed in this test, in that order. */
    List<String> confirmedBranches();

    /** Waits for the outbox to publish what is committed, and returns the messages of this test. */
    List<PublishedMessage> publishedMessages();

    /** Returns the connection to the coordinator, for further services that the test starts. */
    ConcordatConnectionDetails connectionDetails();
}
