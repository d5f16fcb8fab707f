package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.PrepareMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the writes of a {@link TransactionSynchronization} whose local transaction has rolled back. */
abstract class AfterRollbackContract {

    private final StatementsService service;

    AfterRollbackContract(StatementsService service) {
        this.service = service;
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    private void writeAndRecordFailure() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                if (status == STATUS_ROLLED_BACK) {
                    add(service.jdbc, "failure");
                }
            }
        });
        add(service.jdbc, "order");
    }

    private void failIn(TransactionTemplate local) {
        local.executeWithoutResult(status -> {
            writeAndRecordFailure();
            throw new IllegalStateException("sold out");
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {JdbcTransactionManager.class, JpaTransactionManager.class})
    void rowSurvivesTheAbort(Class<? extends PlatformTransactionManager> manager) {
        assertThatThrownBy(() -> service.global(() -> failIn(new TransactionTemplate(service.bean(manager)))))
                .hasMessage("sold out");

        assertThat(service.committed("main")).containsExactly("failure");
    }

    @ParameterizedTest
    @EnumSource
    void rowSurvivesAFailedCallButLaterWorkDoesNot(PrepareMode prepare) throws Exception {
        service.new Caller(TestRules.of(prepare)).call(() -> {
            assertThatThrownBy(() -> failIn(service.local)).hasMessage("sold out");
            service.local.executeWithoutResult(status -> add(service.jdbc, "later"));
        });

        assertThat(service.committed("main")).containsExactly("failure");
    }

    @Test
    void rowSurvivesAVetoedCommit() {
        assertThatThrownBy(() -> service.global(() -> service.local.executeWithoutResult(status -> {
                    writeAndRecordFailure();
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCommit(boolean readOnly) {
                            throw new IllegalStateException("veto");
                        }
                    });
                })))
                .hasMessage("veto");

        assertThat(service.committed("main")).containsExactly("failure");
    }

    @Test
    void rowThatCouldWaitForEarlierWorkIsRefused() throws Exception {
        Caller caller = service.new Caller();
        caller.call(() -> add(service.jdbc, "earlier"));

        BranchRegistry call = caller.call(
                () -> assertThatThrownBy(() -> failIn(service.local)).hasMessage("sold out"));

        assertThat(call.rollbackCause().orElseThrow().detail()).contains("writes after a rollback", "AFTER_ROLLBACK");
        assertThat(service.committed("main")).isEmpty();
    }

    @Test
    void rowInANewTransactionSurvivesDespiteEarlierWork() throws Exception {
        TransactionTemplate requiresNew =
                new TransactionTemplate(requireNonNull(service.local.getTransactionManager()));
        requiresNew.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        Caller caller = service.new Caller();
        caller.call(() -> add(service.jdbc, "earlier"));

        caller.call(() -> service.local.executeWithoutResult(status -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int outcome) {
                    requiresNew.executeWithoutResult(inner -> add(service.jdbc, "failure"));
                }
            });
            status.setRollbackOnly();
        }));

        assertThat(service.committed("main")).containsExactly("failure");
    }
}
