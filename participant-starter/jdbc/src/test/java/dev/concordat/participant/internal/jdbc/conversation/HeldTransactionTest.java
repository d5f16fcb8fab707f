package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.startsWith;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.branch.BranchPreparer;
import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresTestSupport;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class HeldTransactionTest {

    private static final TransactionId ID = TransactionId.of(1_800_000_000_000L, new byte[10]);
    private static final ParticipantName BANK = new ParticipantName("bank");

    private final BranchTransaction transaction = mock();
    private final HeldConnection heldConnection = mock(HeldConnection.class, RETURNS_MOCKS);
    private final HeldTransactions all = mock();
    private final DriverView driver = mock();
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final HeldTransaction held;

    HeldTransactionTest() throws Exception {
        when(transaction.key()).thenReturn(new BranchKey(ID, new BranchId("1")));
        when(transaction.driver()).thenReturn(driver);
        when(driver.state()).thenReturn(DriverView.State.OPEN);
        when(all.instance()).thenReturn("i-1");
        OpenBranch open = PostgresTestSupport.openBranch();
        when(transaction.openBranch()).thenReturn(open);
        doAnswer(call -> seen.add("savepoint")).when(heldConnection).execute(startsWith("savepoint"));
        when(heldConnection.session())
                .thenReturn(new HeldSession(SessionState.INITIAL, new SessionProfile("public", "app", 0), 0, 0));
        held = new HeldTransaction(all, transaction, heldConnection, Duration.ofSeconds(20));
    }

    private HeldWork work(BranchRegistry registry, String name) {
        BranchScope scope = TestDefaults.scope(ID, registry, Duration.ofSeconds(20), System::nanoTime);
        return new HeldWork(scope, new BranchId(name), held, HeldWork.Kind.TRANSACTION);
    }

    /** A statement of the outer work after the inner work's savepoint would be lost if the inner work were undone. */
    @Test
    void nestedCallEndsFirstIfOuterWorkAwaitsTheConnection() throws Exception {
        HeldWork outer = work(BranchRegistry.ofInitiator(BANK, false), "1");
        held.begin(outer);
        CountDownLatch innerStarted = new CountDownLatch(1);
        CountDownLatch outerBlocked = new CountDownLatch(1);
        Thread caller = Thread.currentThread();
        ExecutorService others = Executors.newCachedThreadPool();
        try {
            CompletableFuture<Void> call = new CompletableFuture<>();
            // The call begins while the outer work has access and is waiting for the connection.
            doAnswer(taking -> {
                        if (Thread.currentThread().equals(caller) && innerStarted.getCount() > 0) {
                            others.execute(() -> {
                                try {
                                    HeldWork inner = work(BranchRegistry.ofCall(new BranchId("1.1"), BANK), "1.1.1");
                                    held.begin(inner);
                                    innerStarted.countDown();
                                    outerBlocked.await();
                                    seen.add("inner work");
                                    held.commitWork(inner);
                                    inner.scope().enlistments().endAll(HeldEnlistment.Outcome.KEPT);
                                    call.complete(null);
                                } catch (Exception e) {
                                    call.completeExceptionally(e);
                                }
                            });
                            innerStarted.await();
                        }
                        return null;
                    })
                    .when(heldConnection)
                    .lock();
            doAnswer(leaving -> {
                        if (Thread.currentThread().equals(caller)) {
                            outerBlocked.countDown();
                        }
                        return null;
                    })
                    .when(heldConnection)
                    .unlock();
            held.lockConnection(outer);
            seen.add("outer statement");
            outerBlocked.countDown();
            call.get();
        } finally {
            others.shutdownNow();
        }
        assertThat(seen).containsExactly("savepoint", "inner work", "outer statement");
    }

    @Test
    void connectionAcquiredAfterTheEndIsReleasedImmediately() throws Exception {
        HeldWork work = work(BranchRegistry.ofInitiator(BANK, false), "1");
        held.begin(work);
        clearInvocations(heldConnection);
        doAnswer(taking -> {
                    held.abort("it is aborted");
                    return null;
                })
                .when(heldConnection)
                .lock();

        assertThatThrownBy(() -> held.lockConnection(work)).hasMessageContaining("it is aborted");

        verify(heldConnection).unlock();
    }

    @Test
    void repeatedVoteRequestReturnsTheSameVote() {
        when(transaction.vote(any(), any()))
                .thenReturn(new BranchPreparer.Result(Vote.PREPARED, null, null, false))
                .thenThrow(new AssertionError("it is prepared already"));

        assertThat(held.vote().vote()).isEqualTo(Vote.PREPARED);
        assertThat(held.vote().vote()).isEqualTo(Vote.PREPARED);
    }

    @Test
    void secondRollbackLeavesTheReleasedConnectionAlone() throws SQLException {
        BorrowedConnection borrowed = mock();
        when(borrowed.connection()).thenReturn(mock());
        HeldSession session = mock();
        when(session.state()).thenReturn(SessionState.INITIAL);
        HeldConnection connection = new HeldConnection(transaction, borrowed, session);

        connection.rollBack();
        connection.rollBack();

        verify(borrowed).close();
    }
}
