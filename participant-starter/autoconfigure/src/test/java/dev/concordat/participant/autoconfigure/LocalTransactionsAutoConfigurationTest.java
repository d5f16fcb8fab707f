package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.EmptyTransactionManager;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.mockito.Answers;
import org.mockito.Mockito;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests for which transaction managers a rollback before the first statement aborts the global transaction. */
class LocalTransactionsAutoConfigurationTest {

    private final DataSource plain = Mockito.mock(Answers.RETURNS_DEEP_STUBS);

    /** A transaction manager of which only the resource factory is known. */
    private static final class Manager extends EmptyTransactionManager implements ResourceTransactionManager {

        private static final long serialVersionUID = 1L;

        private final transient Object factory;

        Manager(Object factory) {
            this.factory = factory;
        }

        @Override
        public Object getResourceFactory() {
            return factory;
        }
    }

    private static JpaTransactionManager jpa(DataSource dataSource) {
        JpaTransactionManager manager =
                new JpaTransactionManager(Mockito.<EntityManagerFactory>mock(Answers.RETURNS_DEEP_STUBS));
        manager.setDataSource(dataSource);
        return manager;
    }

    private static Optional<String> abortCauseAfterRollback(AbstractPlatformTransactionManager manager) {
        LocalTransactionsAutoConfiguration.concordatLocalTransactions(new MockEnvironment())
                .postProcessBeforeInitialization(manager, "manager");
        BranchScope scope = TestDefaults.scope(
                TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
                BranchRegistry.ofInitiator(new ParticipantName("travel"), false),
                Duration.ofMinutes(1),
                System::nanoTime);
        try (BranchScope.Binding bound = scope.bind()) {
            new TransactionTemplate(manager).executeWithoutResult(status -> status.setRollbackOnly());
        }
        scope.branches().seal();
        return scope.branches().rollbackCause().map(AbortCause::reason);
    }

    @Test
    void emptyJpaRollbackOnAParticipatingDatabaseAborts() {
        BranchEnlistment enlistment = Mockito.mock(Answers.RETURNS_DEEP_STUBS);

        assertThat(abortCauseAfterRollback(jpa(new EnlistingDataSource(plain, enlistment))))
                .contains("rolled-back");
        assertThat(abortCauseAfterRollback(new Manager(Mockito.mock(EntityManagerFactory.class))))
                .contains("rolled-back");
    }

    @Test
    void emptyJdbcRollbackDoesNotAbort() {
        BranchEnlistment enlistment = Mockito.mock(Answers.RETURNS_DEEP_STUBS);

        assertThat(abortCauseAfterRollback(new JdbcTransactionManager(new EnlistingDataSource(plain, enlistment))))
                .isEmpty();
    }

    @Test
    void rollbackOfANonJdbcResourceDoesNotAbort() {
        assertThat(abortCauseAfterRollback(new Manager("a factory of connections to a broker")))
                .isEmpty();
    }

    @Test
    void rollbackOnAnExcludedDatabaseDoesNotAbort() {
        assertThat(abortCauseAfterRollback(jpa(plain))).isEmpty();
    }
}
