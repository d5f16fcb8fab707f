package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.testapp.HotelService;
import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.VotingRounds;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/** Tests global transactions from the initiator's side. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("removal") // Applications still use RestTemplate.
class InitiatorIT {

    private final StubCoordinator coordinator = new StubCoordinator();
    private final StubCoordinator stranger = new StubCoordinator();
    private RunningNotes travel;
    private RunningNotes hotel;
    private Journeys journeys;
    private Notes notes;
    private RestClient http;

    @BeforeAll
    void start() {
        hotel = RunningNotes.start("hotel", coordinator);
        travel = RunningNotes.start(
                "travel",
                coordinator,
                "concordat.participant.requires-new=independent",
                "spring.http.serviceclient.hotel.base-url=" + hotel.url(""));
        journeys = travel.bean(Journeys.class);
        notes = travel.bean(Notes.class);
        http = travel.bean(RestClient.class);
    }

    @AfterAll
    void stop() {
        travel.close();
        hotel.close();
        coordinator.close();
        stranger.close();
    }

    @BeforeEach
    void clear() {
        travel.clear();
        hotel.clear();
        coordinator.reset();
        coordinator.respondWith(new VotingRounds(Map.of("travel", travel, "hotel", hotel)));
        stranger.reset();
    }

    @Test
    void transferTakesOneCoordinatorRequestAndOnePreparePerBranch() throws Exception {
        journeys.run(() -> {
            notes.write("trip");
            callHotel("/write/room");
            assertThat(coordinator.decisions()).isEmpty();
        });

        assertThat(coordinator.decisions()).singleElement().satisfies(request -> {
            assertThat(request.path()).endsWith("/commit");
            assertThat(request.body())
                    .contains("\"branch\":\"1\",\"participant\":\"travel\",\"vote\":\"prepared\"")
                    .contains("\"branch\":\"2\",\"participant\":\"hotel\",\"instance\":")
                    .contains("\"await\":\"decision\"")
                    .doesNotContain("null");
        });
        assertThat(travel.prepared()).hasSize(1);
        assertThat(hotel.prepared()).hasSize(1);
        assertThat(GlobalTransactionContext.current()).isEmpty();
    }

    @Test
    void readOnlyTransactionSendsNoRequest() throws Exception {
        journeys.run(() -> {
            notes.readInTransaction();
            notes.readOnly();
            callHotel("/read-only");
            callHotel("/idle");
        });

        assertThat(coordinator.decisions()).isEmpty();
    }

    @Test
    void aFailureAbortsAndNamesEveryBranch() {
        assertThatThrownBy(() -> journeys.run(() -> {
                    notes.write("trip");
                    callHotel("/write/room");
                    throw new IllegalStateException("changed my mind");
                }))
                .hasMessage("changed my mind");

        assertThat(coordinator.decisions()).singleElement().satisfies(request -> {
            assertThat(request.path()).endsWith("/abort");
            assertThat(request.body()).contains("\"branch\":\"1\"").contains("\"branch\":\"2\"");
        });
    }

    @Test
    void anExceptionThatDoesNotAbortIsThrownAfterTheCommit() {
        assertThatThrownBy(() -> journeys.runTolerating(() -> {
                    notes.write("trip");
                    throw new IllegalArgumentException("never mind");
                }))
                .hasMessage("never mind");

        assertThat(coordinator.decisions())
                .singleElement()
                .satisfies(request -> assertThat(request.path()).endsWith("/commit"));
    }

    @Test
    void anAbortDecidedByTheCoordinatorIsThrownWithItsReason() {
        coordinator.respondWith(request -> request.path().endsWith("/commit")
                ? new StubCoordinator.Response(
                        409, "{\"type\":\"urn:concordat:problem:transaction-aborted\",\"reason\":\"in-doubt-inquiry\"}")
                : StubCoordinator.committing(request));

        GlobalTransactionAbortedException thrown = catchThrowableOfType(
                GlobalTransactionAbortedException.class, () -> journeys.run(() -> notes.write("trip")));

        assertThat(thrown.reason()).isEqualTo("in-doubt-inquiry");
    }

    @Test
    void lostResponseIsRetriedWithTheSameBody() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        coordinator.respondWith(request -> request.path().endsWith("/commit") && attempts.incrementAndGet() < 3
                ? new StubCoordinator.Response(0, "")
                : StubCoordinator.committing(request));

        journeys.run(() -> notes.write("trip"));

        assertThat(coordinator.decisions()).hasSize(3);
        assertThat(coordinator.decisions().stream().map(StubCoordinator.Request::body))
                .containsOnly(coordinator.decisions().get(0).body());
    }

    @Test
    @Tag("slow")
    void missingResponseThrowsUnknownOutcomeWithTheRemedy() {
        coordinator.respondWith(request -> new StubCoordinator.Response(0, ""));

        assertThatThrownBy(() -> journeys.run(() -> notes.write("trip")))
                .isInstanceOf(UnknownOutcomeException.class)
                .hasMessageContaining("before you retry the work")
                .hasMessageContaining("GET /v1/transactions/");
        assertThat(travel.prepared()).hasSize(1);
        assertAbortFollowsInTheBackground();
    }

    private void assertAbortFollowsInTheBackground() {
        AtomicInteger aborts = new AtomicInteger();
        coordinator.respondWith(request -> {
            aborts.addAndGet(request.path().endsWith("/abort") ? 1 : 0);
            return StubCoordinator.committing(request);
        });
        await().atMost(Duration.ofSeconds(20)).until(() -> aborts.get() > 0);
    }

    @Test
    @Tag("slow")
    void abortsWhenEveryCommitAttemptIsRejected() {
        coordinator.respondWith(request -> request.path().endsWith("/commit")
                ? StubCoordinator.refusing(request)
                : StubCoordinator.committing(request));

        assertThatThrownBy(() -> journeys.run(() -> notes.write("trip")))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        thrown -> assertThat(thrown.reason()).isEqualTo("coordinator-unavailable"));
        assertThat(coordinator.decisions())
                .last()
                .satisfies(request -> assertThat(request.path()).endsWith("/abort"));
    }

    @Test
    @Tag("slow")
    void proxyRejectionLeavesTheOutcomeUnknown() {
        coordinator.respondWith(StubCoordinator::proxying);

        assertThatThrownBy(() -> journeys.run(() -> notes.write("trip"))).isInstanceOf(UnknownOutcomeException.class);
        assertAbortFollowsInTheBackground();
    }

    @Test
    void successWithoutTheHeaderFailsTheCommitAndNamesTheUrl() {
        assertThatThrownBy(() -> journeys.run(() -> {
                    notes.write("trip");
                    post(stranger.url() + "/anything");
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining(stranger.url() + "/anything")
                .hasMessageContainingAll("excluded-hosts", "@ConcordatTest");
        assertThat(coordinator.decisions())
                .singleElement()
                .satisfies(request -> assertThat(request.path()).endsWith("/abort"));
    }

    @Test
    void lostCallAbortsEvenIfItsExceptionIsCaught() {
        stranger.respondWith(request -> new StubCoordinator.Response(0, ""));

        assertThatThrownBy(() -> journeys.run(() -> {
                    notes.write("trip");
                    try {
                        post(stranger.url() + "/lost");
                    } catch (RuntimeException swallowed) {
                        assertThat(swallowed).hasRootCauseInstanceOf(IOException.class);
                    }
                }))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        thrown -> assertThat(thrown.reason()).isEqualTo("lost-call"));
    }

    @Test
    void lostCallsCanBeTolerated() {
        stranger.respondWith(request -> new StubCoordinator.Response(500, ""));
        GlobalTransactionTemplate template = travel.bean(GlobalTransactionTemplate.class);

        template.execute(GlobalTransactionOptions.DEFAULTS.withTolerateLostCalls(true), transaction -> {
            notes.write("trip");
            try {
                post(stranger.url() + "/lost");
            } catch (RuntimeException swallowed) {
                assertThat(swallowed).isNotNull();
            }
            return null;
        });

        assertThat(coordinator.decisions())
                .singleElement()
                .satisfies(
                        request -> assertThat(request.body()).contains("travel").doesNotContain("\"branch\":\"2\""));
    }

    @Test
    void anErrorStatusOfAParticipantAbortsUnlessItIsCaught() {
        assertThatThrownBy(() -> journeys.run(() -> callHotel("/write-then-fail/room")))
                .isInstanceOf(HttpClientErrorException.Conflict.class);

        assertThat(coordinator.decisions()).isEmpty();
        assertThat(hotel.unfinished()).isEmpty();
    }

    @Test
    void aSwallowedSqlErrorNeverBecomesAVote() {
        assertThatThrownBy(() -> journeys.run(() -> notes.writeAndSwallowAnError("trip")))
                .isInstanceOfAny(TransactionException.class, DataAccessException.class);

        assertThat(travel.unfinished()).isEmpty();
        assertThat(coordinator.decisions())
                .allSatisfy(request -> assertThat(request.path()).endsWith("/abort"));
    }

    @Test
    void deferredConstraintAbortsAtTheCommit() {
        assertThatThrownBy(() -> journeys.run(() -> {
                    callHotel("/write/room");
                    notes.writeViolatingDeferred("twice");
                }))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        thrown -> assertThat(thrown.reason()).isEqualTo("vote-refused"));
        assertThat(hotel.unfinished()).isEmpty();
    }

    @Test
    void requiresNewCommitsIndependentlyOfTheBranch() {
        assertThatThrownBy(() -> journeys.run(() -> {
                    notes.writeWithIndependentAudit("trip", () -> notes.audit("audit"));
                    assertThat(travel.notes()).containsExactly("audit");
                    assertThat(travel.unfinished()).hasSize(1);
                    throw new IllegalStateException("abort");
                }))
                .hasMessage("abort");

        assertThat(travel.notes()).containsExactly("audit");
    }

    @Test
    void timedOutTransactionAborts() {
        assertThatThrownBy(() -> journeys.runHurried(() -> {
                    while (!GlobalTransactionContext.current()
                            .orElseThrow()
                            .timeLeft()
                            .isZero()) {
                        Thread.onSpinWait();
                    }
                    notes.write("late");
                }))
                .isInstanceOf(BranchRefusedException.class);
        assertThat(travel.unfinished()).isEmpty();
    }

    @Test
    void bothAnnotationsOnOneMethodPrepareBeforeTheDecision() throws Exception {
        journeys.runInBoth(() -> notes.write("trip"));

        assertThat(coordinator.decisions())
                .singleElement()
                .satisfies(request -> assertThat(request.body()).contains("\"vote\":\"prepared\""));
        assertThat(travel.prepared()).hasSize(1);
    }

    @Test
    void aGlobalTransactionInsideALocalOneIsAnError() {
        TransactionTemplate local = travel.bean(TransactionTemplate.class);

        assertThatThrownBy(() -> local.executeWithoutResult(status -> {
                    try {
                        journeys.run(() -> {});
                    } catch (Exception e) {
                        throw e instanceof RuntimeException runtime ? runtime : new IllegalStateException(e);
                    }
                }))
                .isInstanceOf(IllegalTransactionStateException.class);
    }

    @Test
    void rollbackOnlyAbortsWithoutAnExceptionInside() {
        assertThatThrownBy(() -> journeys.run(() -> {
                    notes.write("trip");
                    GlobalTransactionContext.current().orElseThrow().setRollbackOnly("not today");
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("not today");
    }

    @Test
    void restTemplatePropagatesTheTransaction() throws Exception {
        journeys.run(() -> travel.bean(RestTemplate.class).postForEntity(hotel.url("/write/room"), null, String.class));

        assertThat(hotel.prepared()).hasSize(1);
        assertThat(coordinator.decisions()).hasSize(1);
    }

    @Test
    void httpInterfacesPropagateTheTransaction() throws Exception {
        journeys.run(() -> travel.bean(HotelService.class).write("room"));

        assertThat(hotel.prepared()).hasSize(1);
        assertThat(coordinator.decisions()).hasSize(1);
    }

    @Test
    void nestedParticipantsAreReportedToTheInitiator() throws Exception {
        journeys.run(() -> callHotel("/nested/" + travel.port() + "/deep"));

        assertThat(coordinator.decisions())
                .singleElement()
                .satisfies(request -> assertThat(request.body())
                        .contains("\"branch\":\"1\",\"participant\":\"hotel\"")
                        .contains("\"branch\":\"1.1\",\"participant\":\"travel\""));
    }

    /** Each local transaction votes when it ends. */
    @Nested
    class EarlyPrepare {

        @Test
        void transferTakesOneCoordinatorRequestAndOnePreparePerBranch() throws Exception {
            journeys.runWithEarlyPrepare(() -> {
                notes.write("trip");
                callHotel("/write/room");
                assertThat(coordinator.decisions()).isEmpty();
            });

            assertThat(coordinator.decisions()).singleElement().satisfies(request -> {
                assertThat(request.path()).endsWith("/commit");
                assertThat(request.body())
                        .contains("\"branch\":\"1\",\"participant\":\"travel\",\"vote\":\"prepared\"")
                        .contains("\"branch\":\"2\",\"participant\":\"hotel\",\"vote\":\"prepared\"")
                        .contains("\"await\":\"decision\"")
                        .doesNotContain("null");
            });
            assertThat(travel.prepared()).hasSize(1);
            assertThat(hotel.prepared()).hasSize(1);
            assertThat(GlobalTransactionContext.current()).isEmpty();
        }

        @Test
        void aFailureAbortsAndNamesEveryBranch() {
            assertThatThrownBy(() -> journeys.runWithEarlyPrepare(() -> {
                        notes.write("trip");
                        callHotel("/write/room");
                        throw new IllegalStateException("changed my mind");
                    }))
                    .hasMessage("changed my mind");

            assertThat(coordinator.decisions()).singleElement().satisfies(request -> {
                assertThat(request.path()).endsWith("/abort");
                assertThat(request.body()).contains("\"branch\":\"1\"").contains("\"branch\":\"2\"");
            });
        }

        @Test
        void readOnlyTransactionSendsNoRequest() throws Exception {
            journeys.runWithEarlyPrepare(() -> {
                notes.readInTransaction();
                notes.readOnly();
                callHotel("/read");
                callHotel("/idle");
            });

            assertThat(coordinator.decisions()).isEmpty();
        }

        @Test
        void swallowedRefusalMarksTheTransactionRollbackOnly() {
            assertThatThrownBy(() -> journeys.runWithEarlyPrepare(() -> {
                        callHotel("/write/room");
                        try {
                            notes.writeViolatingDeferred("twice");
                        } catch (RuntimeException swallowed) {
                            assertThat(swallowed).isNotNull();
                        }
                    }))
                    .isInstanceOfSatisfying(
                            GlobalTransactionAbortedException.class,
                            thrown -> assertThat(thrown.reason()).isEqualTo("vote-refused"));
        }

        @Test
        void aSwallowedSqlErrorNeverBecomesAVote() {
            assertThatThrownBy(() -> journeys.runWithEarlyPrepare(() -> notes.writeAndSwallowAnError("trip")))
                    .isInstanceOfAny(TransactionException.class, DataAccessException.class);

            assertThat(travel.unfinished()).isEmpty();
            assertThat(coordinator.decisions())
                    .allSatisfy(request -> assertThat(request.path()).endsWith("/abort"));
        }

        @Test
        void requiresNewCommitsIndependentlyOfTheBranch() {
            assertThatThrownBy(() -> journeys.runWithEarlyPrepare(() -> {
                        notes.writeWithIndependentAudit("trip", () -> notes.audit("audit"));
                        assertThat(travel.notes()).containsExactly("audit");
                        assertThat(travel.prepared()).hasSize(1);
                        throw new IllegalStateException("abort");
                    }))
                    .hasMessage("abort");

            assertThat(travel.notes()).containsExactly("audit");
        }
    }

    private void callHotel(String path) {
        post(hotel.url(path));
    }

    private void post(String url) {
        http.post().uri(url).retrieve().toBodilessEntity();
    }
}
