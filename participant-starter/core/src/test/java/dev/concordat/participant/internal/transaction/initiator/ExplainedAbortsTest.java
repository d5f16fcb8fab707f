package dev.concordat.participant.internal.transaction.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.HostRules;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.MDC;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests the logging context, the log line and the recorded sentence of an abort, against a scripted coordinator. */
@ExtendWith(OutputCaptureExtension.class)
class ExplainedAbortsTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final String KEY = "globalTransactionId";
    private static final GlobalTransactionOptions CHECKOUT = GlobalTransactionOptions.DEFAULTS.withName("checkout");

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

    @BeforeEach
    void logAborts() {
        setLogLevel(LogLevel.INFO);
    }

    private void setLogLevel(@Nullable LogLevel level) {
        LoggingSystem.get(getClass().getClassLoader()).setLogLevel("dev.concordat.aborts", level);
    }

    @AfterEach
    void stop() {
        setLogLevel(null);
        MDC.clear();
        coordinator.close();
    }

    private static BranchScope scope() {
        return BranchScope.current().orElseThrow();
    }

    private static @Nullable String loggedId() {
        return MDC.get(KEY);
    }

    @Test
    void loggingContextFollowsNestedAndSuspendedTransactions() {
        template.execute(CHECKOUT, outer -> {
            String id = scope().transaction().value();
            assertThat(loggedId()).isEqualTo(id);
            template.execute(CHECKOUT, joined -> assertThat(loggedId()).isEqualTo(id));
            template.execute(CHECKOUT.withPropagation(Propagation.NOT_SUPPORTED), none -> {
                assertThat(loggedId()).isNull();
                return true;
            });
            GlobalTransactionContext.outside(() -> {
                        assertThat(loggedId()).isNull();
                    })
                    .run();
            assertThat(catchThrowable(() ->
                            template.execute(CHECKOUT.withPropagation(Propagation.REQUIRES_NEW), inner -> {
                                assertThat(loggedId())
                                        .isEqualTo(scope().transaction().value())
                                        .isNotEqualTo(id);
                                throw new IllegalStateException();
                            })))
                    .isInstanceOf(IllegalStateException.class);
            return assertThat(loggedId()).isEqualTo(id);
        });

        assertThat(loggedId()).isNull();
    }

    @Test
    void applicationsOwnValueStaysInTheLoggingContext() {
        // No other test uses this id, which the starter would then know as one of its own.
        String own = TransactionId.of(987_654_321, new byte[TransactionId.RANDOM_BYTES])
                .value();

        template.execute(CHECKOUT, transaction -> {
            MDC.put(KEY, own);
            return true;
        });
        template.execute(CHECKOUT, transaction -> {
            assertThat(loggedId()).isEqualTo(own);
            return template.execute(
                    CHECKOUT.withPropagation(Propagation.NOT_SUPPORTED),
                    none -> assertThat(loggedId()).isEqualTo(own));
        });

        assertThat(loggedId()).isEqualTo(own);
    }

    @Test
    void idThatADecoratorHasCopiedIsReplaced() {
        String copied = template.execute(CHECKOUT, transaction -> String.valueOf(loggedId()));
        MDC.put(KEY, copied);

        template.execute(
                CHECKOUT,
                transaction ->
                        assertThat(loggedId()).isEqualTo(scope().transaction().value()));

        assertThat(loggedId()).isEqualTo(copied);
    }

    @Test
    void pooledThreadHasTheIdOnlyDuringAPropagatedTask() throws Exception {
        ExecutorService pool = Executors.newSingleThreadExecutor();
        Callable<String> task = () -> String.valueOf(loggedId());
        try {
            template.execute(
                    CHECKOUT,
                    transaction -> assertThat(pool.submit(GlobalTransactionContext.wrap(task))
                                    .get())
                            .isEqualTo(scope().transaction().value()));

            assertThat(pool.submit(task).get()).isEqualTo("null");
            assertThat(loggedId()).isNull();
        } finally {
            pool.shutdownNow();
        }
    }

    @Test
    void readOnlyScopeHasNoIdToLog() {
        try (BranchScope.Binding binding =
                BranchScope.readOnly(BUDGET, System::nanoTime).bind()) {
            assertThat(loggedId()).isNull();
        }
    }

    @Test
    void logsAnAbortThatNeedsNoRequest(CapturedOutput output) {
        Throwable thrown = catchThrowable(() -> template.execute(CHECKOUT, transaction -> {
            throw new IllegalStateException(scope().transaction().value());
        }));

        assertThat(coordinator.requests()).isEmpty();
        assertThat(output)
                .containsOnlyOnce("Global transaction aborted, transaction=" + thrown.getMessage()
                        + ", name=checkout, reason=requested, cause=the method threw java.lang.IllegalStateException");
    }

    @Test
    void logsTheLabelOfAnAbortThatHasNoRecord(CapturedOutput output) {
        Throwable thrown = catchThrowable(() -> template.execute(CHECKOUT.withLabel("order\n4711"), transaction -> {
            throw new IllegalStateException();
        }));

        assertThat(thrown).isInstanceOf(IllegalStateException.class);
        assertThat(coordinator.requests()).isEmpty();
        assertThat(output).containsOnlyOnce("name=checkout, label=order?4711, reason=requested");
    }

    @Test
    void logsNoAbortIfThereWasNothingToCommit(CapturedOutput output) {
        template.execute(CHECKOUT, transaction -> {
            call("http://stock/items").recordVotes(500, List.of("\"1\";participant=\"stock\";vote=refused"));
            return true;
        });

        assertThat(coordinator.decisions().get(0).body()).contains("nothing-to-commit: only failed calls");
        assertThat(output).doesNotContain("Global transaction aborted");
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"REQUESTED", "DEADLOCK"})
    void recordsNoDetailOfAnyOtherReason(AbortCode code) {
        assertThat(recordOf(() -> scope().branches().setRollbackOnly(code, "alice")))
                .contains("\"" + code.wireName() + ": ")
                .doesNotContain("alice");
    }

    @Test
    void applicationsReasonIsRecordedOnceAndCannotPassForADeadlock() {
        assertThat(recordOf(
                        () -> GlobalTransactionContext.current().orElseThrow().setRollbackOnly("no room")))
                .contains("\"no room\"");
        assertThat(recordOf(
                        () -> GlobalTransactionContext.current().orElseThrow().setRollbackOnly("deadlock: no")))
                .contains("\"requested: deadlock: no\"");
    }

    @Test
    void recordsNoCauseThatAnOlderCalleeSent() {
        String refusal = "\"2\";participant=\"stock\";vote=refused;cause=\"alice is unknown\"";

        assertThat(recordOf(() -> respond(call("http://stock/alice"), 200, refusal)))
                .contains("vote-refused: stock refused to commit")
                .doesNotContain("alice");
    }

    @Test
    void namesAFailedCallToAnUnlistedHost() {
        assertThat(recordOf(() -> {
                    calls.open(scope(), "GET", URI.create("https://alice@pay.example:8443/alice?alice"), null)
                            .orElseThrow()
                            .onResponse(402, name -> null);
                    throw new IllegalStateException("alice");
                }))
                .contains("IllegalStateException after a GET call to pay.example:8443 failed with status 402")
                .doesNotContain("alice");
    }

    @Test
    void omitsAFailedCallThatWasRetriedSuccessfully() {
        assertThat(recordOf(() -> {
                    respond(call("http://stock/items"), 503, "");
                    respond(call("http://stock/items"), 200, "");
                    throw new IllegalStateException();
                }))
                .contains("\"the method threw java.lang.IllegalStateException\"");
    }

    @Test
    void namesTheExceptionOfATaskWithoutItsMessage() {
        assertThat(recordOf(() -> {
                    CapturedContext task = CapturedContext.capture().orElseThrow();
                    task.wrap(CapturedContext::markCurrentTaskParticipating).run();
                    task.onUncaughtFailure(new IllegalStateException("alice"));
                }))
                .contains("failed-work: a task from ", " threw java.lang.IllegalStateException")
                .doesNotContain("alice");
    }

    private OutgoingCall call(String url) {
        return calls.open(scope(), "PUT", URI.create(url), null).orElseThrow();
    }

    private static void respond(OutgoingCall call, int status, String branches) {
        call.onResponse(status, Map.of("Concordat-Branches", List.of(branches))::get);
    }

    /** Prepares a branch before the work, and returns the body of the abort request. */
    private String recordOf(Runnable work) {
        assertThat(catchThrowable(() -> template.execute(CHECKOUT, transaction -> {
                    scope().branches()
                            .local()
                            .recordVote(scope().branches().local().open(), Vote.PREPARED);
                    work.run();
                    return true;
                })))
                .isNotNull();
        return coordinator.decisions().get(coordinator.decisions().size() - 1).body();
    }
}
