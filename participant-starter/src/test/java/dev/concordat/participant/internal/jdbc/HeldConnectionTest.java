package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresParts;
import dev.concordat.protocol.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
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
    private final HeldConnection held = held(SessionState.UNTOUCHED);

    @BeforeEach
    void name() throws SQLException {
        when(transaction.key()).thenReturn(new BranchKey(HeldBench.ID, new BranchId("1")));
        OpenBranch open = PostgresParts.openBranch();
        when(transaction.work()).thenReturn(open);
        when(connection.unwrap(PGConnection.class)).thenReturn(driver);
    }

    private HeldConnection held(SessionState session) {
        return new HeldConnection(transaction, connection, session);
    }

    private void isBroken() throws SQLException {
        InOrder order = inOrder(connection);
        order.verify(connection).abort(any());
        order.verify(connection).close();
        verify(connection, never()).setAutoCommit(anyBoolean());
    }

    @Test
    void connectionIsReturnedOnceInItsOriginalState() throws SQLException {
        held.giveBack();
        held.giveBack();

        InOrder order = inOrder(connection);
        order.verify(connection).setAutoCommit(true);
        order.verify(connection).close();
        verify(connection, never()).abort(any());
    }

    @Test
    void connectionWithACustomSchemaIsAborted() throws SQLException {
        held(SessionState.UNTOUCHED.withSchema("tenant")).giveBack();

        isBroken();
    }

    @Test
    void connectionWithSessionStateSetBySqlIsAborted() throws SQLException {
        held.sessionIsTouched();

        held.giveBack();

        isBroken();
    }

    @Test
    void suitsWorkWithTheSameSchemaAndNoOtherSessionState() {
        SessionState tenant = SessionState.UNTOUCHED.withSchema("tenant");

        assertThat(held.suits(SessionState.UNTOUCHED)).isTrue();
        assertThat(held.suits(tenant)).isFalse();
        assertThat(held(tenant).suits(tenant)).isTrue();
        assertThat(held(tenant).suits(tenant.touchedToo())).isFalse();
    }

    @Test
    void connectionIsNotTakenAfterARollback() throws SQLException {
        held.rollBack();

        verify(transaction).isOver();
        verify(connection).rollback();
        verify(driver, never()).cancelQuery();
        assertThat(held.isTaken()).isFalse();
    }

    @Test
    void rollbackByTheCurrentUserCancelsNoQuery() throws SQLException {
        held.take();
        held.rollBack();

        verify(driver, never()).cancelQuery();
        assertThat(held.isTaken()).isTrue();
    }

    @Test
    void connectionIsAbortedIfItsQueryCannotBeCancelled() throws Exception {
        CountDownLatch taken = new CountDownLatch(1);
        CountDownLatch over = new CountDownLatch(1);
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> {
            held.take();
            taken.countDown();
            try {
                over.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            } finally {
                held.leave();
            }
        });
        taken.await();

        held.rollBack();

        verify(driver).cancelQuery();
        isBroken();
        over.countDown();
        other.get();
    }

    @Test
    void interruptAbortsTheConnectionAndStaysSet() throws SQLException {
        Thread.currentThread().interrupt();

        held.rollBack();

        assertThat(Thread.interrupted()).isTrue();
        isBroken();
    }
}
