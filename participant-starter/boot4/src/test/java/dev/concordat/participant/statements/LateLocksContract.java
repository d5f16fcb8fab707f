package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeLocks;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.testapp.TestRules;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the refusal of a lock that is newer than a query's snapshot, or is released before the commit. */
abstract class LateLocksContract {

    private static final String OLDER_SNAPSHOT = "snapshot that is older than its lock";
    private static final String EARLY_UNLOCK = "between a write and the global commit";
    private static final String READ = "select count(*) from item";

    private final StatementsService service;
    private final AtomicBoolean released = new AtomicBoolean();

    LateLocksContract(StatementsService service) {
        this.service = service;
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    @Test
    void laterCallThatLocksAndReadsIsRefused() throws Exception {
        Caller caller = service.new Caller();
        call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> lockReadAndWrite("a"));

        call(
                caller,
                TransactionDefinition.ISOLATION_REPEATABLE_READ,
                () -> assertRefused(
                        () -> lockReadAndWrite("b"), OLDER_SNAPSHOT, "FOR UPDATE", "tolerateOlderSnapshot"));
    }

    @Test
    void earlyBranchThatLocksBetweenTwoReadsIsRefused() throws Exception {
        call(service.new Caller(TestRules.EARLY_PREPARE), TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
            service.jdbc.execute(READ);
            assertRefused(() -> lockReadAndWrite("a"), OLDER_SNAPSHOT);
        });
    }

    @Test
    void lockThatPrecedesTheSnapshotMayBeTakenAgain() throws Exception {
        Caller caller = service.new Caller();
        for (String item : new String[] {"a", "b"}) {
            call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
                GlobalTransactionContext.lock("both");
                service.jdbc.execute(READ);
                add(service.jdbc, item);
            });
        }

        assertCommits(caller, "a", "b");
    }

    @Test
    void lockMayFollowAReadAtReadCommitted() throws Exception {
        Caller caller = service.new Caller();
        call(caller, TransactionDefinition.ISOLATION_READ_COMMITTED, () -> lockReadAndWrite("a"));
        call(caller, TransactionDefinition.ISOLATION_READ_COMMITTED, () -> lockReadAndWrite("b"));

        assertCommits(caller, "a", "b");
    }

    @Test
    void laterCallMayReadForUpdateOrTolerateTheSnapshot() throws Exception {
        Caller caller = service.new Caller();
        call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> lockReadAndWrite("a"));
        call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
            GlobalTransactionContext.lock("b");
            service.jdbc.execute("select name from item where id = 1 for update");
        });
        call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
            GlobalTransactionContext.tolerateOlderSnapshot();
            lockSession(6);
            lockReadAndWrite("c");
        });
        call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> service.jdbc.execute(READ));

        assertCommits(caller, "a", "c");
    }

    @Test
    void laterCallThatTakesASessionLockAndReadsIsRefused() throws Exception {
        Caller caller = service.new Caller();
        call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
            lockSession(1);
            service.jdbc.execute(READ);
            add(service.jdbc, "a");
        });

        call(caller, TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
            lockSession(2);
            assertRefused(() -> service.jdbc.execute(READ), OLDER_SNAPSHOT);
        });
    }

    @Test
    void releaseOfASessionLockAfterAWriteIsRefused() throws Exception {
        call(service.new Caller(), TransactionDefinition.ISOLATION_READ_COMMITTED, () -> {
            lockSession(3);
            add(service.jdbc, "a");
            assertRefused(
                    () -> service.jdbc.execute(unlockSql(3)), EARLY_UNLOCK, "AFTER_COMPLETION", "tolerateEarlyUnlock");
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_REQUEST", "ON_RETURN"})
    void releaseAfterTheLocalCommitOfAWriteAborts(Prepare prepare) {
        assertThatThrownBy(() -> service.global(GlobalTransactionOptions.DEFAULTS.withPrepare(prepare), () -> {
                    service.local.executeWithoutResult(status -> {
                        lockSession(7);
                        add(service.jdbc, "a");
                    });
                    service.jdbc.execute(unlockSql(7));
                }))
                .hasMessageContaining(EARLY_UNLOCK);

        assertThat(service.committed("main")).isEmpty();
    }

    @Test
    void sessionLockMayBeReleasedBeforeAnyWriteOrIfThatIsTolerated() throws Exception {
        Caller caller = service.new Caller();
        call(caller, TransactionDefinition.ISOLATION_READ_COMMITTED, () -> {
            lockSession(8);
            service.jdbc.execute(READ);
            service.jdbc.execute(unlockSql(8));

            lockSession(8);
            add(service.jdbc, "a");
            GlobalTransactionContext.tolerateEarlyUnlock();
            service.jdbc.execute(unlockSql(8));
        });

        assertCommits(caller, "a");
    }

    @Test
    void sessionLockMayBeReleasedAfterTheCommit() throws Exception {
        service.global(() -> service.local.executeWithoutResult(status -> writeAndReleaseAfterCompletion(4)));

        assertThat(service.committed("main")).containsExactly("a");
        await().atMost(Duration.ofSeconds(20)).untilTrue(released);
    }

    @Test
    void sessionLockMayBeReleasedAfterARollback() {
        assertThatThrownBy(() -> service.global(() -> service.local.executeWithoutResult(status -> {
                    writeAndReleaseAfterCompletion(5);
                    throw new IllegalStateException();
                })))
                .isInstanceOf(IllegalStateException.class);

        await().atMost(Duration.ofSeconds(20)).untilTrue(released);
    }

    private void lockReadAndWrite(String item) {
        GlobalTransactionContext.lock(item);
        service.jdbc.execute(READ);
        add(service.jdbc, item);
    }

    /** Catching the refusal does not let the transaction commit. */
    private static void assertRefused(Runnable work, String... message) {
        assertThatThrownBy(work::run).isInstanceOf(BranchRefusedException.class).hasMessageContainingAll(message);
        assertThat(BranchScope.current().orElseThrow().branches().hasFailed()).isTrue();
    }

    private void assertCommits(Caller caller, String... items) throws Exception {
        caller.commit();
        assertThat(service.committed("main")).containsExactly(items);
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
                    released.set(true);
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
