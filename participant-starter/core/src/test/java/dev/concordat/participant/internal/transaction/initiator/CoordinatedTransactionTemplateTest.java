package dev.concordat.participant.internal.transaction.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.StrayThreadException;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.mockito.ArgumentMatchers;
import org.mockito.Mockito;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests the template without any feature, for each propagation and each way that the work can end, against a scripted coordinator. */
class CoordinatedTransactionTemplateTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);

    private final StubCoordinator coordinator = new StubCoordinator();
    private final PlatformTransactionManager manager = Mockito.mock();
    private final GlobalTransactionTemplate template = Initiators.template(
            Initiators.of(
                    TestClients.of(
                            TestClients.settings(List.of(URI.create(coordinator.url())), null, BUDGET, BUDGET, BUDGET)),
                    new InitiatorSettings(
                            new ParticipantName("travel"), Duration.ofMinutes(1), BUDGET, BUDGET, Duration.ZERO)),
            List.of(manager));

    @AfterEach
    void stop() {
        TransactionSynchronizationManager.setActualTransactionActive(false);
        coordinator.close();
    }

    private static GlobalTransactionOptions options(Propagation propagation) {
        return GlobalTransactionOptions.DEFAULTS.withPropagation(propagation);
    }

    /** Has the effect of a local transaction that prepares. */
    private static void prepare() {
        BranchScope scope = BranchScope.current().orElseThrow();
        scope.branches().local().recordVote(scope.branches().local().open(), Vote.PREPARED);
    }

    private List<String> requests() {
        return coordinator.decisions().stream()
                .map(request -> request.path().substring(request.path().lastIndexOf('/') + 1))
                .toList();
    }

    @Test
    void commitsWhenTheWorkReturnsAndUnbindsTheThread() {
        String result = template.execute(options(Propagation.REQUIRED), transaction -> {
            prepare();
            assertThat(coordinator.decisions()).isEmpty();
            return "done";
        });

        assertThat(result).isEqualTo("done");
        assertThat(requests()).containsExactly("commit");
        assertThat(BranchScope.current()).isEmpty();
    }

    @Test
    void abortsWhenTheWorkFailsAndUnbindsTheThread() {
        assertThatThrownBy(() -> template.execute(options(Propagation.REQUIRED), transaction -> {
                    prepare();
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");

        assertThat(requests()).containsExactly("abort");
        assertThat(BranchScope.current()).isEmpty();
    }

    private static GlobalTransactionOptions toleratingIoExceptions() {
        return GlobalTransactionOptions.DEFAULTS.withRollbackRules(List.of(), List.of(IOException.class));
    }

    @Test
    void commitsOnANoRollbackException() {
        assertThatThrownBy(() -> template.execute(toleratingIoExceptions(), transaction -> {
                    prepare();
                    throw new IOException("checked");
                }))
                .hasMessage("checked");

        assertThat(requests()).containsExactly("commit");
    }

    @Test
    void threadIsUnboundBeforeTheDecisionIsRequested() {
        coordinator.respondWith(request -> new Response(200, "{\"status\":\"aborting\",\"decision\":\"abort\"}"));

        assertThatThrownBy(() -> template.execute(options(Propagation.REQUIRED), transaction -> {
                    prepare();
                    return "done";
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(BranchScope.current()).isEmpty();
    }

    @Test
    void failureCarriesTheScopesHint() {
        assertThatThrownBy(() -> template.execute(options(Propagation.REQUIRED), transaction -> {
                    BranchScope.current().orElseThrow().setFailureHint("its own rows are prepared");
                    throw new IllegalStateException("failed");
                }))
                .satisfies(thrown ->
                        assertThat(thrown.getSuppressed()).singleElement().isInstanceOf(BranchRefusedException.class));
    }

    @ParameterizedTest
    @EnumSource(
            value = Propagation.class,
            names = {"REQUIRED", "SUPPORTS", "MANDATORY"})
    void joinedWorkIsPartOfTheCurrentTransaction(Propagation propagation) {
        template.execute(options(Propagation.REQUIRED), outer -> {
            template.execute(options(propagation), inner -> {
                prepare();
                return assertThat(id(inner)).isEqualTo(id(outer));
            });
            assertThat(coordinator.decisions()).isEmpty();
            return "done";
        });

        assertThat(requests()).containsExactly("commit");
    }

    @Test
    void failedJoinedWorkForcesAnAbortEvenIfCaught() {
        assertThatThrownBy(() -> template.execute(options(Propagation.REQUIRED), outer -> {
                    prepare();
                    assertThatThrownBy(() -> template.execute(options(Propagation.REQUIRED), inner -> {
                                throw new IllegalStateException("failed");
                            }))
                            .hasMessage("failed");
                    return assertThat(abortCause()).contains("a joined method threw java.lang.IllegalStateException");
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(requests()).containsExactly("abort");
    }

    @Test
    void noRollbackExceptionInJoinedWorkDoesNotAbort() {
        template.execute(options(Propagation.REQUIRED), outer -> {
            assertThatThrownBy(() -> template.execute(toleratingIoExceptions(), inner -> {
                        throw new IOException("checked");
                    }))
                    .hasMessage("checked");
            return assertThat(abortCause()).isEqualTo(Optional.empty());
        });
    }

    @Test
    void requiresNewStartsASeparateTransactionAndBothAreDecided() {
        template.execute(options(Propagation.REQUIRED), outer -> {
            prepare();
            template.execute(options(Propagation.REQUIRES_NEW), inner -> {
                prepare();
                return assertThat(id(inner)).isNotEqualTo(id(outer));
            });
            assertThat(requests()).containsExactly("commit");
            return assertThat(currentId()).isEqualTo(id(outer));
        });

        assertThat(requests()).containsExactly("commit", "commit");
    }

    @ParameterizedTest
    @EnumSource(
            value = Propagation.class,
            names = {"REQUIRES_NEW", "NOT_SUPPORTED"})
    void currentLocalTransactionIsSuspendedAndResumed(Propagation propagation) {
        Mockito.when(manager.getTransaction(ArgumentMatchers.any())).thenAnswer(call -> {
            TransactionSynchronizationManager.setActualTransactionActive(false);
            return null;
        });
        template.execute(options(Propagation.REQUIRED), outer -> {
            TransactionSynchronizationManager.setActualTransactionActive(true);
            template.execute(options(propagation), inner -> {
                Mockito.verify(manager, Mockito.never()).commit(ArgumentMatchers.any());
                return "done";
            });
            Mockito.verify(manager).commit(ArgumentMatchers.any());

            TransactionSynchronizationManager.setActualTransactionActive(true);
            assertThatThrownBy(() -> template.execute(options(propagation), inner -> {
                        throw new IllegalStateException("failed");
                    }))
                    .hasMessage("failed");
            Mockito.verify(manager).rollback(ArgumentMatchers.any());
            return "done";
        });
    }

    @Test
    void notSupportedSuspendsAndResumesTheTransaction() {
        template.execute(options(Propagation.REQUIRED), outer -> {
            template.execute(options(Propagation.NOT_SUPPORTED), inner -> {
                assertThat(inner).isNull();
                return assertThat(BranchScope.current()).isEqualTo(Optional.empty());
            });
            return assertThat(currentId()).isEqualTo(id(outer));
        });
    }

    @ParameterizedTest
    @EnumSource(
            value = Propagation.class,
            names = {"SUPPORTS", "NOT_SUPPORTED", "NEVER"})
    void optionalPropagationBeginsNoTransaction(Propagation propagation) {
        String result = template.execute(options(propagation), transaction -> {
            assertThat(transaction).isNull();
            return BranchScope.current().isEmpty() ? "none" : "one";
        });

        assertThat(result).isEqualTo("none");
        assertThat(coordinator.requests()).isEmpty();
    }

    @Test
    void requiresNewWorksWithoutACurrentTransaction() {
        template.execute(options(Propagation.REQUIRES_NEW), transaction -> {
            prepare();
            return "done";
        });

        assertThat(requests()).containsExactly("commit");
    }

    @Test
    void mandatoryAndNeverAreEnforced() {
        assertThatThrownBy(() -> template.execute(options(Propagation.MANDATORY), transaction -> "done"))
                .isInstanceOf(IllegalTransactionStateException.class);
        assertThatThrownBy(() -> template.execute(
                        options(Propagation.REQUIRED),
                        outer -> assertThatThrownBy(
                                        () -> template.execute(options(Propagation.NEVER), transaction -> "done"))
                                .isInstanceOf(IllegalTransactionStateException.class)))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("the propagation is NEVER");
    }

    @Test
    void strayThreadCannotBeginAnotherTransactionByMistake() {
        assertThatThrownBy(() -> template.execute(options(Propagation.REQUIRED), outer -> {
                    FutureTask<String> inside =
                            new FutureTask<>(() -> template.execute(options(Propagation.REQUIRED), inner -> "done"));
                    new Thread(inside, "started-inside").start();

                    return assertThatThrownBy(inside::get).hasCauseInstanceOf(StrayThreadException.class);
                }))
                .hasMessageContaining("aborted (stray-thread)");
    }

    private static Optional<String> abortCause() {
        return BranchScope.current()
                .flatMap(scope -> scope.branches().rollbackCause())
                .map(AbortCause::detail);
    }

    private static String id(@Nullable GlobalTransaction transaction) {
        return transaction == null ? "none" : transaction.id().value();
    }

    private static String currentId() {
        return id(GlobalTransactionContext.current().orElse(null));
    }
}
