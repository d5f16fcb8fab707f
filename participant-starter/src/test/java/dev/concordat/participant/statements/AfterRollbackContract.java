package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.PrepareMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the writes of a {@link TransactionSynchronization} whose local transaction has rolled back. */
@ExtendWith(OutputCaptureExtension.class)
abstract class AfterRollbackContract {

    private static final String WARNING = "writes after a rollback";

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
    void rowSurvivesTheAbort(Class<? extends PlatformTransactionManager> manager, CapturedOutput output) {
        assertThatThrownBy(() -> service.global(() -> failIn(new TransactionTemplate(service.bean(manager)))))
                .hasMessage("sold out");

        assertThat(service.committed("main")).containsExactly("failure");
        assertThat(output).doesNotContain(WARNING);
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
    void rowThatCouldWaitForEarlierWorkJoinsWithAWarning(CapturedOutput output) throws Exception {
        Caller caller = service.new Caller();
        caller.call(() -> add(service.jdbc, "earlier"));

        assertThatThrownBy(() -> caller.call(() -> failIn(service.local))).hasMessage("sold out");
        caller.commit();

        assertThat(service.committed("main")).containsExactly("earlier");
        assertThat(output).containsOnlyOnce(WARNING).contains("AFTER_ROLLBACK");
    }
}
