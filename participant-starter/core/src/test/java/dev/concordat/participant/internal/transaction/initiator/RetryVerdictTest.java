package dev.concordat.participant.internal.transaction.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.HostRules;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.OptimisticLockingFailureException;

/** Tests which exceptions of a global transaction allow a retry, against scripted responses. */
class RetryVerdictTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final String CONFLICT = ";participant=\"stock\";conflict=deadlock";
    private static final GlobalTransactionOptions DEFAULTS = GlobalTransactionOptions.DEFAULTS;
    private static final GlobalTransactionOptions INDEPENDENT = DEFAULTS.withPropagation(Propagation.REQUIRES_NEW);

    @AutoClose
    private final StubCoordinator coordinator = new StubCoordinator();

    private final CallOpener calls =
            new CallOpener(new HostRules(List.of("stock"), List.of()), System::nanoTime, false);
    private final GlobalTransactionTemplate template = Initiators.template(
            Initiators.of(
                    TestClients.of(
                            TestClients.settings(List.of(URI.create(coordinator.url())), null, BUDGET, BUDGET, BUDGET)),
                    new InitiatorSettings(
                            new ParticipantName("orders"), Duration.ofMinutes(1), BUDGET, BUDGET, Duration.ZERO)),
            List.of());
    private final RuntimeException own = new IllegalStateException("the application's exception");

    @ParameterizedTest
    @ValueSource(strings = {"serialization", "deadlock", "version", "of-a-newer-version"})
    void callsConflictAllowsARetryOfTheUnchangedException(String kind) {
        Throwable thrown = fail(() -> call(409, ";conflict=" + kind));

        assertThat(thrown).isSameAs(own).hasNoSuppressedExceptions();
        assertThat(RetryVerdict.allowsRetry(thrown)).isTrue();
        assertThat(RetryVerdict.allowsRetry(new CompletionException(thrown))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ";participant=\"stock\";cause=\"a conflict with another transaction;conflict=deadlock\"",
                ";conflict=deadlock;call=\"7\"",
                ";conflict=\""
            })
    void responseWithoutAReportAboutThisCallAllowsNoRetry(String parameters) {
        Throwable thrown = fail(() -> call(409, parameters));

        assertThat(RetryVerdict.allowsRetry(thrown)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 404})
    void laterCallOvercomesAConflict(int status) {
        Throwable thrown = fail(() -> {
            call(500, CONFLICT);
            call(status, "");
        });

        assertThat(RetryVerdict.allowsRetry(thrown)).isFalse();
    }

    @Test
    void concurrentCallDoesNotOvercomeAConflict() {
        Throwable thrown = fail(() -> {
            OutgoingCall concurrent = open();
            call(500, CONFLICT);
            respond(concurrent, 200, "");
        });

        assertThat(RetryVerdict.allowsRetry(thrown)).isTrue();
    }

    @Test
    void commitThatIsRefusedForAnotherReasonAllowsNoRetry() {
        coordinator.respondWith(request -> new StubCoordinator.Response(
                409, "{\"type\":\"urn:concordat:problem:transaction-aborted\",\"reason\":\"vote-refused\"}"));

        Throwable thrown = catchThrowable(() -> run(DEFAULTS, () -> {
            call(200, "");
            call(500, CONFLICT);
        }));

        assertThat(thrown).isInstanceOf(GlobalTransactionAbortedException.class);
        assertThat(RetryVerdict.allowsRetry(thrown)).isFalse();
    }

    @Test
    void transientAbortAllowsARetry() {
        Throwable thrown = catchThrowable(() ->
                run(DEFAULTS, () -> scope().branches().setRollbackOnly(AbortCode.LOST_CALL, "no response")));

        assertThat(RetryVerdict.allowsRetry(thrown)).isTrue();
    }

    @Test
    void conflictThatCommitsAllowsNoRetry() {
        RuntimeException conflict = new OptimisticLockingFailureException("stale");
        Runnable work = () -> {
            call(200, "");
            throw conflict;
        };

        assertThat(RetryVerdict.allowsRetry(conflict)).isFalse();
        assertThat(RetryVerdict.allowsRetry(catchThrowable(() -> run(DEFAULTS, work))))
                .isTrue();
        assertThat(RetryVerdict.allowsRetry(catchThrowable(
                        () -> run(DEFAULTS.withRollbackRules(List.of(), List.of(conflict.getClass())), work))))
                .isFalse();
    }

    @Test
    void unknownOutcomeAllowsNoRetry() {
        // The response to the abort.
        coordinator.respondWith(
                request -> new StubCoordinator.Response(200, "{\"status\":\"committed\",\"decision\":\"commit\"}"));

        Throwable thrown = fail(() -> {
            call(200, "");
            call(500, CONFLICT);
        });

        assertThat(thrown.getSuppressed()).hasExactlyElementsOfTypes(UnknownOutcomeException.class);
        assertThat(RetryVerdict.allowsRetry(thrown)).isFalse();
    }

    @Test
    void commitOfAnInnerTransactionAllowsNoRetry() {
        Throwable thrown = catchThrowable(() -> run(DEFAULTS, () -> {
            run(INDEPENDENT, () -> call(200, ""));
            scope().branches().setRollbackOnly(AbortCode.DEADLOCK, "a cycle");
        }));

        assertThat(thrown).isInstanceOf(GlobalTransactionAbortedException.class);
        assertThat(RetryVerdict.allowsRetry(thrown)).isFalse();
    }

    @Test
    void commitInACalledServiceAllowsNoRetry() {
        Throwable thrown = fail(() -> {
            call(200, ";independent-commit");
            call(500, CONFLICT);
        });

        assertThat(RetryVerdict.allowsRetry(thrown)).isFalse();
    }

    @Test
    void conflictOfAnInnerTransactionAllowsARetryOfTheOuterOne() {
        Throwable thrown = fail(() -> run(INDEPENDENT, () -> {
            call(500, CONFLICT);
            throw own;
        }));

        assertThat(RetryVerdict.allowsRetry(thrown)).isTrue();
    }

    @Test
    void joinedMethodAllowsNoRetryOfItsOwn() {
        fail(() -> assertThat(RetryVerdict.allowsRetry(fail(() -> call(500, CONFLICT))))
                .isFalse());

        assertThat(RetryVerdict.allowsRetry(own)).isTrue();
    }

    @Test
    void sharedExceptionHasTheVerdictOfItsLastTransaction() {
        fail(() -> call(500, CONFLICT));

        assertThat(RetryVerdict.allowsRetry(fail(() -> call(404, "")))).isFalse();
    }

    @Test
    void sharedExceptionKeepsTheVerdictOfEachThread() {
        fail(() -> call(404, ""));

        assertThat(onAnotherThread(() -> RetryVerdict.allowsRetry(fail(() -> call(500, CONFLICT)))))
                .isTrue();
        assertThat(RetryVerdict.allowsRetry(own)).isFalse();
        assertThat(onAnotherThread(() -> RetryVerdict.allowsRetry(own))).isFalse();
    }

    @Test
    void anotherThreadGetsTheVerdict() {
        assertThat(RetryVerdict.allowsRetry(onAnotherThread(() -> fail(() -> call(500, CONFLICT)))))
                .isTrue();
    }

    @Test
    void exceptionWithoutSuppressionAllowsARetry() {
        Throwable thrown = catchThrowable(() -> run(DEFAULTS, () -> {
            call(500, CONFLICT);
            throw new RuntimeException("light", null, false, false) {};
        }));

        assertThat(RetryVerdict.allowsRetry(thrown)).isTrue();
    }

    @Test
    void exceptionOfAnInnerTransactionShowsItsConflictAfterAnotherCall() {
        Throwable thrown = fail(() -> {
            assertThatThrownBy(() -> run(INDEPENDENT, () -> {
                call(500, CONFLICT);
                throw own;
            }));
            call(200, "");
        });

        assertThat(RetryVerdict.allowsRetry(thrown)).isTrue();
    }

    private static <T> T onAnotherThread(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, Thread::startVirtualThread).join();
    }

    private Throwable fail(Runnable work) {
        return catchThrowable(() -> run(DEFAULTS, () -> {
            work.run();
            throw own;
        }));
    }

    private void run(GlobalTransactionOptions options, Runnable work) {
        template.execute(options, transaction -> {
            work.run();
            return true;
        });
    }

    private static BranchScope scope() {
        return BranchScope.current().orElseThrow();
    }

    private void call(int status, String parameters) {
        respond(open(), status, parameters);
    }

    private OutgoingCall open() {
        return calls.open(scope(), "PUT", URI.create("http://stock/items"), null)
                .orElseThrow();
    }

    private static void respond(OutgoingCall call, int status, String parameters) {
        String id = "\"" + TransactionHeader.parse(call.header()).branch().value() + "\"";
        boolean kept = status == 200;
        call.onResponse(
                status,
                Map.of(
                        "Concordat-Branches",
                        List.of(kept ? id + ";participant=\"stock\";vote=prepared" : ""),
                        "Concordat-Call",
                        List.of((kept ? "kept" : "undone") + ";call=" + id + parameters))::get);
    }
}
