package dev.concordat.participant.internal.transaction.context;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.transaction.TransactionExecution;

class LocalTransactionsTest {

    private final LocalTransactions manager = new LocalTransactions(() -> true, true);
    private final LocalTransactions another = new LocalTransactions(() -> true, true);
    private final BranchScope scope = scope();

    /** A local transaction as Spring's transaction manager describes it. */
    private static final class Local implements TransactionExecution {
        private boolean isNew = true;
        private boolean nested;
        private boolean completed;

        @Override
        public boolean isNewTransaction() {
            return isNew;
        }

        @Override
        public boolean isNested() {
            return nested;
        }

        @Override
        public boolean isCompleted() {
            return completed;
        }
    }

    @AfterEach
    void assertThreadIsClean() {
        Local last = new Local();
        manager.beforeBegin(last);
        manager.afterCommit(last, null);
        assertThat(LocalTransactions.innermost()).isEmpty();
    }

    private static BranchScope scope() {
        return scope(BranchRegistry.ofInitiator(new ParticipantName("travel"), false));
    }

    private static BranchScope scopeOfCall() {
        return scope(BranchRegistry.ofCall(new BranchId("1"), new ParticipantName("hotel")));
    }

    private static BranchScope scope(BranchRegistry registry) {
        return TestDefaults.scope(
                TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
                registry,
                Duration.ofMinutes(1),
                System::nanoTime);
    }

    private static Local begin(LocalTransactions manager) {
        Local local = new Local();
        manager.beforeBegin(local);
        manager.afterBegin(local, null);
        return local;
    }

    private static void end(LocalTransactions manager, Local local) {
        manager.beforeCommit(local);
        local.completed = true;
        manager.afterCommit(local, null);
    }

    private static LocalTransactions.LocalTransaction innermost() {
        return LocalTransactions.innermost().orElseThrow();
    }

    @Test
    void latestTransactionIsInnermostUntilItEnds() {
        assertThat(LocalTransactions.innermost()).isEmpty();
        Local local = begin(manager);

        assertThat(innermost().isActive()).isTrue();
        assertThat(innermost().isIndependent()).isFalse();

        manager.beforeRollback(local);
        manager.afterRollback(local, null);
        assertThat(LocalTransactions.innermost()).isEmpty();
    }

    @Test
    void suspendingTransactionIsIndependentAndTheOuterResumes() {
        Local outer = begin(manager);
        LocalTransactions.LocalTransaction first = innermost();
        Local inner = begin(manager);

        assertThat(innermost().isIndependent()).isTrue();
        assertThat(innermost()).isNotSameAs(first);
        end(manager, inner);
        assertThat(innermost()).isSameAs(first);
        end(manager, outer);
    }

    @Test
    void transactionOfAnotherManagerSuspendsNothing() {
        Local outer = begin(manager);
        Local inner = begin(another);

        assertThat(innermost().isIndependent()).isFalse();
        end(another, inner);
        end(manager, outer);
    }

    @Test
    void requiresNewIsIndependentOfTheCurrentScope() {
        try (BranchScope.Binding bound = scope.bind();
                BranchScope.Binding requests = RequiresNew.mark()) {
            Local local = begin(manager);
            assertThat(innermost().isIndependent()).isTrue();
            end(manager, local);

            try (BranchScope.Binding none = RequiresNew.clearMark()) {
                Local other = begin(manager);
                assertThat(innermost().isIndependent()).isFalse();
                end(manager, other);
            }
        }
    }

    @Test
    void requiresNewDeclaredBeforeTheScopeBeginsBelongsToIt() {
        try (BranchScope.Binding requests = RequiresNew.mark();
                BranchScope.Binding bound = scope.bind()) {
            Local local = begin(manager);
            assertThat(innermost().isIndependent()).isFalse();
            end(manager, local);
        }
    }

    @Test
    void requiresNewInASagasCallRefusesWritesUntilItsMeaningIsChosen() {
        BranchScope call = scopeOfCall();
        call.extend(Mockito.mock(SagaContext.class));
        try (BranchScope.Binding bound = call.bind();
                BranchScope.Binding requests = RequiresNew.mark()) {
            Local entry = begin(manager);
            assertThat(LocalTransactions.currentWrites()).isEqualTo(RequiresNew.Writes.REFUSED);
            Local inner = begin(manager);
            assertThat(LocalTransactions.currentWrites()).isEqualTo(RequiresNew.Writes.REFUSED);
            end(manager, inner);
            end(manager, entry);
        }
    }

    @Test
    void requiresNewInAnAfterRollbackCallbackIsIndependent() {
        for (BranchScope each : List.of(scope, scopeOfCall())) {
            try (BranchScope.Binding bound = each.bind()) {
                Local rollingBack = begin(manager);
                manager.beforeRollback(rollingBack);
                try (BranchScope.Binding requests = RequiresNew.mark()) {
                    Local callback = begin(manager);
                    assertThat(innermost().isIndependent()).isTrue();
                    end(manager, callback);
                }
                manager.afterRollback(rollingBack, null);
            }
        }
    }

    @Test
    void requiresNewInAnAfterCommitCallbackIsNotIndependent() {
        try (BranchScope.Binding bound = scope.bind()) {
            Local committing = begin(manager);
            manager.beforeCommit(committing);
            try (BranchScope.Binding requests = RequiresNew.mark()) {
                Local callback = begin(manager);
                assertThat(innermost().isIndependent()).isFalse();
                end(manager, callback);
            }
            manager.afterCommit(committing, null);
        }
    }

    @Test
    void transactionOfAnotherScopeSuspendsNothing() {
        Local outer = begin(manager);
        Local inner;
        try (BranchScope.Binding bound = scope.bind()) {
            inner = begin(manager);
            assertThat(innermost().isIndependent()).isFalse();
        }
        end(manager, inner);
        end(manager, outer);
    }

    private static Optional<String> abortCause(LocalTransactions manager, BiConsumer<LocalTransactions, Local> ending) {
        BranchScope scope = scope();
        try (BranchScope.Binding bound = scope.bind()) {
            ending.accept(manager, begin(manager));
        }
        scope.branches().seal();
        return scope.branches().rollbackCause().map(AbortCause::reason);
    }

    private static void rollBack(LocalTransactions manager, Local local) {
        manager.beforeRollback(local);
        manager.afterRollback(local, null);
    }

    @Test
    void rollbackBeforeTheFirstStatementForcesAnAbort() {
        assertThat(abortCause(manager, LocalTransactionsTest::rollBack)).contains("rolled-back");
        assertThat(abortCause(
                        manager, (itself, local) -> itself.afterCommit(local, new IllegalStateException("invalid"))))
                .contains("rolled-back");
        assertThat(abortCause(manager, LocalTransactionsTest::end)).isEmpty();
    }

    @Test
    void emptyJdbcRollbackAbortsOnlyAfterAPreparedCall() {
        LocalTransactions plain = new LocalTransactions(() -> true, false);

        assertThat(abortCause(plain, LocalTransactionsTest::rollBack)).isEmpty();
        assertThat(abortCause(plain, (itself, local) -> {
                    called(Vote.READ_ONLY);
                    rollBack(itself, local);
                }))
                .isEmpty();
        assertThat(abortCause(plain, (itself, local) -> {
                    called(Vote.PREPARED);
                    rollBack(itself, local);
                }))
                .contains("rolled-back");
    }

    private static void called(Vote vote) {
        BranchRegistry registry = BranchScope.current().orElseThrow().branches();
        BranchId call = registry.calls().open();
        registry.calls()
                .recordResponse(
                        call,
                        new BranchesHeader(
                                List.of(new BranchesHeader.Entry(call, new ParticipantName("hotel"), vote))));
    }

    @Test
    void rollbackOutsideTheGlobalTransactionDoesNotAbort() {
        assertThat(abortCause(new LocalTransactions(() -> false, true), LocalTransactionsTest::rollBack))
                .isEmpty();
        assertThat(abortCause(manager, (itself, outer) -> {
                    rollBack(itself, begin(itself));
                    end(itself, outer);
                }))
                .as("an independent one")
                .isEmpty();
    }

    @Test
    void transactionBegunWhileAnotherEndsIsIndependentOnlyAfterARollback() {
        Local committing = begin(manager);
        manager.beforeCommit(committing);
        Local afterCommit = begin(manager);
        assertThat(innermost().isIndependent()).isFalse();
        end(manager, afterCommit);
        manager.afterCommit(committing, null);

        try (BranchScope.Binding bound = scopeOfCall().bind()) {
            Local rollingBack = begin(manager);
            manager.beforeRollback(rollingBack);
            Local afterRollback = begin(manager);
            assertThat(innermost().isIndependent()).isTrue();
            end(manager, afterRollback);
            manager.afterRollback(rollingBack, null);
        }
    }

    @Test
    void endingTheInnerTransactionKeepsTheOuterSuspended() {
        Local outer = begin(manager);
        Local inner = begin(manager);
        manager.beforeCommit(inner);
        Local third = begin(manager);

        assertThat(innermost().isIndependent())
                .as("the outer one is still set aside")
                .isTrue();
        end(manager, third);
        manager.afterCommit(inner, null);
        end(manager, outer);
    }

    @Test
    void savepointsAndJoinedWorkAreNotSeparateTransactions() {
        Local savepoint = new Local();
        savepoint.nested = true;
        manager.beforeBegin(savepoint);
        Local joining = new Local();
        joining.isNew = false;
        manager.beforeBegin(joining);

        assertThat(LocalTransactions.innermost()).isEmpty();
    }

    @Test
    void transactionThatFailedToBeginIsForgotten() {
        Local local = new Local();
        manager.beforeBegin(local);
        assertThat(LocalTransactions.innermost()).isPresent();

        manager.afterBegin(local, new IllegalStateException("no connection"));

        assertThat(LocalTransactions.innermost()).isEmpty();
    }

    @Test
    void transactionThatEndedWithoutNotificationIsForgotten() {
        Local outer = begin(manager);
        LocalTransactions.LocalTransaction first = innermost();
        Local silent = begin(manager);
        silent.completed = true;

        assertThat(innermost()).isSameAs(first);
        end(manager, outer);
    }

    @Test
    void eachThreadHasItsOwnTransactions() throws InterruptedException {
        Local local = begin(manager);
        AtomicReference<Boolean> seen = new AtomicReference<>();
        Thread other = new Thread(() -> seen.set(LocalTransactions.innermost().isPresent()));
        other.start();
        other.join();

        assertThat(seen).hasValue(false);
        end(manager, local);
    }
}
