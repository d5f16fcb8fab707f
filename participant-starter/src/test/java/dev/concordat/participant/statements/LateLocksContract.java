package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeLocks;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.testapp.TestRules;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the warnings of a lock that is newer than a query's snapshot, or is released before the commit. */
@ExtendWith(OutputCaptureExtension.class)
abstract class LateLocksContract {

    private static final String WARNING = "snapshot that is older than its lock";
    private static final String RELEASE_WARNING = "released before the global commit";
    private static final String READ = "select count(*) from item";

    private final StatementsService service;

    LateLocksContract(StatementsService service) {
        this.service = service;
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    @Test
    void laterCallThatLocksAndReadsWarnsOnce(CapturedOutput output) throws Exception {
        Caller caller = service.new Caller();

        for (String item : new String[] {"a", "b", "c"}) {
            call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
                GlobalTransactionContext.lock(item);
                service.jdbc.execute(READ);
                add(service.jdbc, item);
            });
        }

        assertThat(output.getAll())
                .containsOnlyOnce(WARNING)
                .contains("FOR UPDATE", "at=" + LateLocksContract.class.getName());
    }

    @Test
    void earlyBranchThatLocksBetweenTwoReadsWarns(CapturedOutput output) throws Exception {
        call(service.new Caller(TestRules.EARLY_PREPARE), TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
            service.jdbc.execute(READ);
            GlobalTransactionContext.lock("a");
            service.jdbc.execute(READ);
        });

        assertThat(output).contains(WARNING);
    }

    @Test
    void lockThatPrecedesTheSnapshotMayBeTakenAgain(CapturedOutput output) throws Exception {
        Caller caller = service.new Caller();

        for (int i = 0; i < 2; i++) {
            call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
                GlobalTransactionContext.lock("a");
                service.jdbc.execute(READ);
            });
        }

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void remediesAreNotWarnedOf(CapturedOutput output) throws Exception {
        call(service.new Caller(), TransactionDefinition.ISOLATION_READ_COMMITTED, () -> {
            service.jdbc.execute(READ);
            GlobalTransactionContext.lock("a");
            service.jdbc.execute(READ);
        });
        call(service.new Caller(), TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
            service.jdbc.execute(READ);
            GlobalTransactionContext.lock("a");
            service.jdbc.execute("select name from item where id = 1 for update");
        });

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void laterCallThatTakesASessionLockAndReadsWarns(CapturedOutput output) throws Exception {
        Caller caller = service.new Caller();
        call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
            lockSession(1);
            service.jdbc.execute(READ);
            add(service.jdbc, "a");
        });
        assertThat(output).doesNotContain(WARNING);

        call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
            lockSession(2);
            service.jdbc.execute(READ);
        });

        assertThat(output).contains(WARNING);
    }

    @Test
    void sessionLockThatIsReleasedBeforeTheCommitWarnsOnce(CapturedOutput output) throws Exception {
        Caller caller = service.new Caller();
        for (String item : new String[] {"a", "b"}) {
            call(caller, TransactionDefinition.ISOLATION_READ_COMMITTED, () -> {
                lockSession(3);
                add(service.jdbc, item);
                service.jdbc.execute(unlockSql(3));
            });
        }

        assertThat(output.getAll())
                .containsOnlyOnce(RELEASE_WARNING)
                .contains("AFTER_COMPLETION", "at=" + LateLocksContract.class.getName());
    }

    @Test
    void sessionLockThatIsReleasedAfterTheCommitIsNotWarnedOf(CapturedOutput output) throws Exception {
        service.global(() -> service.local.executeWithoutResult(status -> writeAndReleaseAfterCompletion(4)));

        assertThat(output).doesNotContain(RELEASE_WARNING);
    }

    @Test
    void sessionLockThatIsReleasedAfterARollbackIsNotWarnedOf(CapturedOutput output) {
        assertThatThrownBy(() -> service.global(() -> service.local.executeWithoutResult(status -> {
                    writeAndReleaseAfterCompletion(5);
                    throw new IllegalStateException();
                })))
                .isInstanceOf(IllegalStateException.class);

        assertThat(output).doesNotContain(RELEASE_WARNING);
    }

    /** The synchronization reads the status, and so waits for the outcome. */
    private void writeAndReleaseAfterCompletion(int key) {
        lockSession(key);
        add(service.jdbc, "a");
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                if (status != STATUS_UNKNOWN) {
                    service.jdbc.execute(unlockSql(key));
                }
            }
        });
    }

    private void lockSession(int key) {
        service.jdbc.execute(
                (service.postgres ? "select pg_advisory_lock(%d)" : "select get_lock('%d', 5)").formatted(key));
    }

    private String unlockSql(int key) {
        return (service.postgres ? "select pg_advisory_unlock(%d)" : "select release_lock('%d')").formatted(key);
    }

    private void call(Caller caller, int isolation, Runnable work) throws Exception {
        TransactionTemplate local = service.local("main");
        local.setIsolationLevel(isolation);
        caller.call(() -> {
            BranchScope scope = BranchScope.current().orElseThrow();
            scope.extend(new ScopeLocks(scope, (holder, names, maxWait) -> {}, false));
            local.executeWithoutResult(status -> work.run());
        });
    }
}
