package dev.concordat.verification.sagas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.SagaAbortedException;
import dev.concordat.participant.SagaNotSuspendedException;
import dev.concordat.participant.SagaOperations;
import dev.concordat.participant.SagaStatus;
import dev.concordat.participant.SagaStatus.State;
import dev.concordat.participant.TurnFailure;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.branch.CancelReason.Kind;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.participant.tcc.TccContext;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.probe.UnseenClient;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.web.client.RestClient;

/** Looks up and aborts sagas at a real coordinator, and checks the reasons that their cancel handlers get. */
@Tag("slow")
class AbortedSagaIT {

    private static final GlobalTransactionOptions SAGA =
            GlobalTransactionOptions.DEFAULTS.withSaga().withTimeout(Duration.ofDays(3));
    private static final Map<String, CancelReason> REASONS = new ConcurrentHashMap<>();
    private static final List<String> AUTHORIZATIONS = new CopyOnWriteArrayList<>();

    @AutoClose
    private static final ConfigurableApplicationContext SERVICE = start();

    private final String trip = UUID.randomUUID().toString();
    private final Steps steps = SERVICE.getBean(Steps.class);
    private final SagaOperations sagas = SERVICE.getBean(SagaOperations.class);
    private final GlobalTransactionTemplate global = SERVICE.getBean(GlobalTransactionTemplate.class);

    private static ConfigurableApplicationContext start() {
        Map<String, String> settings =
                Applications.settings("aborted-sagas", SharedServers.shared().createDatabase("aborted_sagas"));
        settings.put("logging.level.dev.concordat.participant.internal.feature.tcc", "info");
        return Applications.start(settings, Steps.class);
    }

    @EnableResilientMethods
    static class Steps {

        @TccBranch(name = "hold", cancel = "cancel")
        public void hold(String trip) {}

        @TccBranch(name = "decline", cancel = "cancel", external = true)
        public void decline(String trip) {
            throw new IllegalStateException("declined");
        }

        @Retryable(delay = 1)
        @TccBranch(name = "authorize", cancel = "cancel", external = true)
        public void authorize(String trip) {
            AUTHORIZATIONS.add(TccContext.current().idempotencyKey());
            if (AUTHORIZATIONS.size() % 3 != 0) {
                throw new IllegalStateException("the response was lost");
            }
        }

        void cancel(String trip) {
            REASONS.put(trip, TccContext.current().cancelReason());
        }
    }

    @Test
    void rejectionGivesItsTextToTheCancelTheLookupAndALateResume() {
        CancelReason rejected = new CancelReason(Kind.REJECTED, "deadlock: <b>zu teuer</b> für 5 €");
        TransactionId id = suspend(SAGA);
        SagaStatus waiting = sagas.find(id.value()).orElseThrow();
        assertThat(waiting.state()).isEqualTo(State.SUSPENDED);
        assertThat(waiting.deadline()).isAfter(Instant.now().plus(Duration.ofDays(2)));

        assertThat(sagas.abort(id, "deadlock: <b>zu teuer</b>\r\nfür 5 €").reason())
                .isEqualTo(rejected);

        assertThat(awaitFinished(id)).isEqualTo(new SagaStatus(id, State.ABORTED, true, null, rejected));
        assertThat(REASONS.get(trip)).isEqualTo(rejected);
        assertThat(sagas.abort(id, "another reason").reason()).isEqualTo(rejected);
        assertResumeFails(id, rejected);
    }

    @Test
    void reasonIsCutAtItsLimitAndMayBeBlank() {
        String longest = "x".repeat(SagaOperations.MAX_REASON_LENGTH);

        assertThat(textAfterAbort(longest)).isEqualTo(longest);
        assertThat(textAfterAbort(longest + "x")).isEqualTo(longest.substring(1) + "…");
        assertThat(sagas.abort(suspend(SAGA), "\n").reason()).isEqualTo(new CancelReason(Kind.REJECTED, null));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void expiryIsLoggedAndIsNotTransient(CapturedOutput output) {
        CancelReason expired = new CancelReason(Kind.EXPIRED, null);
        TransactionId id = suspend(SAGA.withTimeout(Duration.ofSeconds(4)));

        assertThat(awaitFinished(id).reason()).isEqualTo(expired);

        assertThat(REASONS.get(trip)).isEqualTo(expired);
        assertThat(output).contains("its saga has expired, transaction=" + id);
        assertResumeFails(id, expired);
    }

    @Test
    void operatorsAbortIsToldFromARejection() {
        TransactionId byOperator = suspend(SAGA);
        RestClient coordinator = UnseenClient.builder()
                .baseUrl(SharedServers.shared().coordinator())
                .build();

        coordinator
                .post()
                .uri("/v1/transactions/" + byOperator + "/abort")
                .contentType(MediaType.APPLICATION_JSON)
                .body(Map.of("reason", "ticket 17"))
                .retrieve()
                .toBodilessEntity();

        CancelReason expected = new CancelReason(Kind.OPERATOR, "ticket 17");
        assertThat(awaitFinished(byOperator).reason()).isEqualTo(expected);
        assertThat(REASONS.get(trip)).isEqualTo(expected);
        TransactionId rejected = sagas.abort(suspend(SAGA), "no").id();
        assertThat(coordinator
                        .get()
                        .uri("/v1/transactions/" + rejected)
                        .retrieve()
                        .body(String.class))
                .doesNotContain("abortedBy");
    }

    @Test
    void exceptionCancelsAsFailed() {
        TransactionId id = suspend(SAGA);

        assertThatThrownBy(() -> global.execute(GlobalTransactionOptions.DEFAULTS.withResume(id), saga -> {
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");

        awaitFinished(id);
        assertThat(REASONS.get(trip))
                .isEqualTo(new CancelReason(Kind.FAILED, "the method threw java.lang.IllegalStateException"));
    }

    @Test
    void stepOfAFailedTurnIsCancelledAsSuch() {
        TransactionId id = suspend(SAGA);
        GlobalTransactionOptions turn =
                GlobalTransactionOptions.DEFAULTS.withResume(id).withOnFailure(TurnFailure.SUSPEND);

        assertThatThrownBy(() -> global.execute(turn, saga -> {
                    steps.hold(trip + " hotel");
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");

        await().atMost(Duration.ofMinutes(1))
                .until(() -> sagas.find(id).orElseThrow().state() == State.SUSPENDED);
        assertThat(REASONS)
                .containsEntry(trip + " hotel", new CancelReason(Kind.TURN_FAILED, null))
                .doesNotContainKey(trip);
        sagas.abort(id, "done");
        awaitFinished(id);
    }

    @Test
    void abortWinsAgainstARunningTurn() {
        TransactionId id = suspend(SAGA);

        assertThatThrownBy(() -> global.execute(GlobalTransactionOptions.DEFAULTS.withResume(id), saga -> {
                    assertThat(sagas.find(id).orElseThrow().state()).isEqualTo(State.RUNNING);
                    return sagas.abort(id, "withdrawn");
                }))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        aborted -> assertThat(aborted.isTransient()).isFalse());

        awaitFinished(id);
        assertThat(REASONS.get(trip)).isEqualTo(new CancelReason(Kind.REJECTED, "withdrawn"));
    }

    @Test
    void retriedFallbackCommitsUnderOneKeyAndOnlyTheDeclinedTryIsCancelled() {
        TransactionId id = global.execute(SAGA, saga -> {
            assertThatThrownBy(() -> steps.decline(trip)).hasMessage("declined");
            steps.authorize(trip + " second card");
            return Objects.requireNonNull(saga).suspend();
        });
        global.execute(GlobalTransactionOptions.DEFAULTS.withResume(id), saga -> true);

        assertThat(awaitFinished(id).state()).isEqualTo(State.COMMITTED);
        assertThat(AUTHORIZATIONS).hasSize(3).containsOnly(AUTHORIZATIONS.getFirst());
        assertThat(REASONS)
                .containsEntry(trip, new CancelReason(Kind.STEP_FAILED, null))
                .doesNotContainKey(trip + " second card");
        assertAbortFails(id, SagaNotSuspendedException.State.COMMITTED);
    }

    @Test
    void idOfAnotherKindOfTransactionIsNeitherFoundNorAborted() {
        TransactionId id = global.execute(transaction -> {
            steps.hold(trip);
            TransactionId running = Objects.requireNonNull(transaction).id();
            assertAbortFails(running, SagaNotSuspendedException.State.NOT_FOUND);
            return running;
        });

        assertThat(sagas.find(id)).isEmpty();
        assertThat(REASONS).doesNotContainKey(trip);
    }

    private TransactionId suspend(GlobalTransactionOptions options) {
        return global.execute(options, saga -> {
            steps.hold(trip);
            return Objects.requireNonNull(saga).suspend();
        });
    }

    private String textAfterAbort(String reason) {
        return String.valueOf(
                Objects.requireNonNull(sagas.abort(suspend(SAGA), reason).reason())
                        .text());
    }

    private SagaStatus awaitFinished(TransactionId id) {
        return await().atMost(Duration.ofMinutes(1)).until(() -> sagas.find(id).orElseThrow(), SagaStatus::finished);
    }

    private void assertResumeFails(TransactionId id, CancelReason reason) {
        assertThatThrownBy(() -> global.execute(GlobalTransactionOptions.DEFAULTS.withResume(id), saga -> true))
                .isInstanceOfSatisfying(SagaAbortedException.class, aborted -> {
                    assertThat(aborted.isTransient()).isFalse();
                    assertThat(aborted.cancelReason()).isEqualTo(reason);
                });
    }

    private void assertAbortFails(TransactionId id, SagaNotSuspendedException.State state) {
        assertThatThrownBy(() -> sagas.abort(id, "too late"))
                .isInstanceOfSatisfying(
                        SagaNotSuspendedException.class,
                        failure -> assertThat(failure.state()).isEqualTo(state));
    }
}
