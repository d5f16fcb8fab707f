package dev.concordat.participant.internal.transaction.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentMatchers;
import org.mockito.InOrder;
import org.mockito.Mockito;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.SimpleTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

class LocalTransactionSuspenderTest {

    private final PlatformTransactionManager first = Mockito.mock();
    private final PlatformTransactionManager second = Mockito.mock();
    private final TransactionStatus ofFirst = new SimpleTransactionStatus();
    private final TransactionStatus ofSecond = new SimpleTransactionStatus();

    LocalTransactionSuspenderTest() {
        TransactionSynchronizationManager.setActualTransactionActive(true);
        Mockito.when(first.getTransaction(ArgumentMatchers.any())).thenReturn(ofFirst);
        Mockito.when(second.getTransaction(ArgumentMatchers.any())).thenAnswer(call -> {
            TransactionDefinition definition = call.getArgument(0);
            assertThat(definition.getPropagationBehavior()).isEqualTo(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
            TransactionSynchronizationManager.setActualTransactionActive(false);
            return ofSecond;
        });
    }

    @AfterEach
    void end() {
        TransactionSynchronizationManager.setActualTransactionActive(false);
    }

    @Test
    void resumesInReverseOrder() {
        new LocalTransactionSuspender(() -> List.of(first, second)).suspend().resume(true);

        InOrder order = Mockito.inOrder(first, second);
        order.verify(second).commit(ofSecond);
        order.verify(first).commit(ofFirst);
    }

    @Test
    void resumesByRollbackAfterAFailure() {
        new LocalTransactionSuspender(() -> List.of(first, second)).suspend().resume(false);

        InOrder order = Mockito.inOrder(first, second);
        order.verify(second).rollback(ofSecond);
        order.verify(first).rollback(ofFirst);
    }

    @Test
    void usesNoManagerWithoutAnActiveTransaction() {
        TransactionSynchronizationManager.setActualTransactionActive(false);
        AtomicInteger requests = new AtomicInteger();

        new LocalTransactionSuspender(() -> {
                    requests.incrementAndGet();
                    return List.of(first);
                })
                .suspend()
                .resume(true);

        assertThat(requests).hasValue(0);
    }

    @Test
    void rejectsAnUnsuspendableTransactionAndResumesTheRest() {
        assertThatThrownBy(() -> new LocalTransactionSuspender(() -> List.of(first)).suspend())
                .isInstanceOf(IllegalTransactionStateException.class)
                .hasMessageContaining("no PlatformTransactionManager bean manages it");

        Mockito.verify(first).rollback(ofFirst);
    }

    @Test
    void transactionOfAManagerThatIsNoBeanIsSuspendedAndResumed() {
        TransactionSynchronizationManager.setActualTransactionActive(false);
        DataSource database = new DriverManagerDataSource("jdbc:h2:mem:");

        new TransactionTemplate(new JdbcTransactionManager(database)).executeWithoutResult(status -> {
            Object connection = TransactionSynchronizationManager.getResource(database);
            LocalTransactionSuspender.Suspended suspended = new LocalTransactionSuspender(List::of).suspend();
            assertThat(TransactionSynchronizationManager.isActualTransactionActive())
                    .isFalse();
            assertThat(TransactionSynchronizationManager.hasResource(database)).isFalse();

            suspended.resume(false);

            assertThat(TransactionSynchronizationManager.isActualTransactionActive())
                    .isTrue();
            assertThat(TransactionSynchronizationManager.getResource(database))
                    .isNotNull()
                    .isSameAs(connection);
            assertThat(status.isRollbackOnly()).isFalse();
        });
    }

    @Test
    void failedSuspensionResumesTheEarlierManagers() {
        PlatformTransactionManager failing = Mockito.mock();
        Mockito.when(failing.getTransaction(ArgumentMatchers.any())).thenThrow(new IllegalStateException("cannot"));

        assertThatThrownBy(() -> new LocalTransactionSuspender(() -> List.of(first, failing)).suspend())
                .hasMessage("cannot");

        Mockito.verify(first).rollback(ofFirst);
    }
}
