package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresTestSupport;
import dev.concordat.protocol.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.mockito.InOrder;
import org.postgresql.PGConnection;

/** Tests when a held connection is returned to its pool, and when it is aborted. */
@Timeout(60)
class HeldConnectionTest {

    private final BranchTransaction transaction = mock();
    private final Connection connection = mock();
    private final PGConnection driver = mock();
    private final HeldConnection held = held(SessionState.INITIAL);

    @BeforeEach
    void name() throws SQLException {
        when(transaction.key()).thenReturn(new BranchKey(ConversationFixture.ID, new BranchId("1")));
        OpenBranch open = PostgresTestSupport.openBranch();
        when(transaction.openBranch()).thenReturn(open);
        when(connection.unwrap(PGConnection.class)).thenReturn(driver);
    }

    private HeldConnection held(SessionState session) {
        return new HeldConnection(
                transaction,
                new BorrowedConnection(connection),
                new HeldSession(session, new SessionProfile("public", "app", 0), 0, 0));
    }

    private void assertAbortedAndClosed() throws SQLException {
        InOrder order = inOrder(connection);
        order.verify(connection).abort(any());
        order.verify(connection).close();
        verify(connection, never()).setAutoCommit(anyBoolean());
    }

    @Test
    void connectionIsReturnedOnceInItsOriginalState() throws SQLException {
        when(connection.getAutoCommit()).thenReturn(true, false);
        held.borrowed().setAutoCommit(false);

        held.release();
        held.release();

        InOrder order = inOrder(connection);
        order.verify(connection).setAutoCommit(true);
        order.verify(connection).close();
        verify(connection, never()).abort(any());
    }

    @Test
    void connectionWithACustomSchemaIsAborted() throws SQLException {
        held(SessionState.INITIAL.withSchema("tenant")).release();

        assertAbortedAndClosed();
    }

    @Test
    void connectionWithSessionStateSetBySqlIsAborted() throws SQLException {
        held.borrowed().discardOnClose();

        held.release();

        assertAbortedAndClosed();
    }

    @Test
    void connectionIsNotTakenAfterARollback() throws SQLException {
        held.rollBack();

        verify(transaction).onEnd();
        verify(connection, atLeastOnce()).rollback();
        verify(driver, never()).cancelQuery();
        assertThat(held.isLockedByCurrentThread()).isFalse();
    }

    @Test
    void rollbackByTheCurrentUserCancelsNoQuery() throws SQLException {
        held.lock();
        held.rollBack();

        verify(driver, never()).cancelQuery();
        assertThat(held.isLockedByCurrentThread()).isTrue();
    }

    @Test
    @Tag("slow")
    void connectionIsAbortedIfItsQueryCannotBeCancelled() throws Exception {
        CountDownLatch taken = new CountDownLatch(1);
        CountDownLatch finished = new CountDownLatch(1);
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> {
            held.lock();
            taken.countDown();
            try {
                finished.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            } finally {
                held.unlock();
            }
        });
        taken.await();

        held.rollBack();

        verify(driver).cancelQuery();
        assertAbortedAndClosed();
        finished.countDown();
        other.get();
    }

    @Test
    void interruptAbortsTheConnectionAndStaysSet() throws SQLException {
        Thread.currentThread().interrupt();

        held.rollBack();

        assertThat(Thread.interrupted()).isTrue();
        assertAbortedAndClosed();
    }
}
