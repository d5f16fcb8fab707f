package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the requests that the client sends and how it interprets responses. {@link RequestRunnerTest} covers the choice of
 * node.
 */
class CoordinatorClientTest {

    private static final LeaseReply GIVEN =
            new LeaseReply(null, Duration.ZERO, LeaseReply.Kind.REGISTERED, null, false);

    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final TransactionId ID = TransactionId.parse("01JD7V9K2M3N4P5Q6R7S8T9VWX");
    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final LeaseRequest LEASE = new LeaseRequest(ClosedPort.URL, null, "i-1", null);

    private final StubCoordinator coordinator = new StubCoordinator();
    private final CoordinatorClient client = client("secret");

    private CoordinatorClient client(@Nullable String token) {
        return TestClients.of(
                TestClients.settings(List.of(URI.create(coordinator.url())), token, BUDGET, BUDGET, BUDGET));
    }

    @AfterEach
    void stop() {
        coordinator.close();
    }

    private StubCoordinator.Request only() {
        assertThat(coordinator.requests()).hasSize(1);
        return coordinator.requests().get(0);
    }

    @Test
    void commitSendsItsBranchListAndOmitsAbsentFields() {
        assertThat(client.commit(
                        ID, List.of(new BranchRequest("1", "bank", "prepared", null)), BUDGET, BUDGET, true, null))
                .isEqualTo(new CommitReply.Committed(true));

        assertThat(only().method()).isEqualTo("POST");
        assertThat(only().path()).isEqualTo("/v1/transactions/" + ID + "/commit");
        assertThat(only().body())
                .contains("\"branch\":\"1\"")
                .contains("\"vote\":\"prepared\"")
                .doesNotContain("null");
        assertThat(only().authorization()).isEqualTo("Bearer secret");
    }

    /**
     * The request waits for participants, so a slow response says nothing about the node. The leader remains the first
     * node to try.
     */
    @Test
    void waitForCompletionIsNotHedged() {
        CountDownLatch completed = new CountDownLatch(1);
        coordinator.respondWith(request -> {
            if (request.body().contains("completion")) {
                Awaitility.await().until(() -> completed.getCount() == 0);
            }
            return StubCoordinator.committing(request);
        });
        try (StubCoordinator other = new StubCoordinator()) {
            CoordinatorClient shortTimeout = TestClients.of(TestClients.settings(
                    List.of(URI.create(coordinator.url()), URI.create(other.url())),
                    null,
                    BUDGET,
                    BUDGET,
                    Duration.ofMillis(50)));

            shortTimeout.awaitCompletion(ID, List.of(), Duration.ofMillis(600));
            completed.countDown();

            assertThat(other.requests()).isEmpty();
            assertThat(coordinator.requests()).hasSize(1);
        }
    }

    /** Otherwise the caller would continue, read the state from before the commit, and overwrite it. */
    @Test
    void aRefusalDoesNotEndTheWaitForACompletion() {
        AtomicInteger requests = new AtomicInteger();
        coordinator.respondWith(request -> requests.incrementAndGet() < 3
                ? StubCoordinator.refusing(request)
                : StubCoordinator.committing(request));

        client.awaitCompletion(ID, List.of(), BUDGET);

        assertThat(requests).hasValue(3);
    }

    /** For example when the leader has just died. */
    @Test
    void waitForCompletionTriesTheNextNodeIfOneIsDown() {
        CoordinatorClient longTimeout = TestClients.of(TestClients.settings(
                List.of(URI.create(ClosedPort.URL), URI.create(coordinator.url())), null, BUDGET, BUDGET, BUDGET));

        longTimeout.awaitCompletion(ID, List.of(), BUDGET);

        assertThat(coordinator.requests()).hasSize(1);
    }

    @Test
    void sendsNoTokenIfNoneIsConfigured() {
        client(null).commit(ID, List.of(), BUDGET, BUDGET, true, null);

        assertThat(only().authorization()).isEqualTo("null");
    }

    @Test
    void abortSendsItsReason() {
        assertThat(client.abort(ID, "vote-refused", List.of(), BUDGET)).isEqualTo(new CommitReply.Aborted("requested"));

        assertThat(only().path()).isEqualTo("/v1/transactions/" + ID + "/abort");
        assertThat(only().body()).contains("vote-refused");
    }

    @Test
    void emptyOrInvalidResponseLeavesTheOutcomeUnknown() {
        for (String body : List.of("", "<html>", "[]", "{}")) {
            coordinator.respondWith(request -> new Response(200, body));

            assertThat(client.commit(ID, List.of(), BUDGET, BUDGET, true, null))
                    .isInstanceOf(CommitReply.Unknown.class);
        }
    }

    @Test
    void unreadableResponseYieldsNoOutcomes() {
        coordinator.respondWith(request -> new Response(200, "<html>"));
        assertThat(client.outcomes(List.of(), BUDGET)).isEmpty();

        coordinator.respondWith(request -> new Response(404, "{\"type\":\"urn:concordat:problem:not-found\"}"));
        assertThat(client.outcomes(List.of(), BUDGET)).isEmpty();
    }

    @Test
    void grantedLeaseHasNoProblemAndARejectionHasAReason() {
        assertThat(client.leases().renew("c", BANK, "i/1", LEASE, BUDGET)).isEqualTo(GIVEN);
        assertThat(only().method()).isEqualTo("PUT");
        assertThat(only().path()).isEqualTo("/v1/participants/bank/instances/i/1");

        coordinator.respondWith(request -> new Response(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}"));
        assertThat(client.leases().renew("c", BANK, "i-1", LEASE, BUDGET).problem())
                .startsWith("400 ")
                .contains("invalid-request");

        coordinator.respondWith(StubCoordinator::proxying);
        assertThat(client.leases()
                        .renew("c", BANK, "i-1", LEASE, Duration.ofMillis(300))
                        .problem())
                .isNotNull();
    }

    @Test
    void registrationDetectsCoordinatorsOfAnotherCluster() {
        coordinator.respondWith(request -> new Response(200, "{\"participant\":\"bank\",\"cluster\":\"theirs\"}"));

        assertThat(client.leases().renew("ours", BANK, "i-1", LEASE, BUDGET).problem())
                .contains("'theirs'", "'ours'", "concordat.cluster-id");
        assertThat(client.leases().renew("theirs", BANK, "i-1", LEASE, BUDGET)).isEqualTo(GIVEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"participant\":\"bank\"}", "{}", "", "<html>", "{\"cluster\":null}"})
    void acceptsACoordinatorThatDoesNotReportItsCluster(String body) {
        coordinator.respondWith(request -> new Response(200, body));

        assertThat(client.leases().renew("ours", BANK, "i-1", LEASE, BUDGET)).isEqualTo(GIVEN);
    }

    @Test
    void restoredCoordinatorsReportHowLongTheyDecideNothing() {
        coordinator.respondWith(request -> new Response(200, "{\"closedFor\":\"PT4M\"}"));
        assertThat(client.leases().renew("c", BANK, "i-1", LEASE, BUDGET))
                .isEqualTo(new LeaseReply(null, Duration.ofMinutes(4), LeaseReply.Kind.REGISTERED, null, false));

        coordinator.respondWith(request -> new Response(200, "{\"closedFor\":\"soon\"}"));
        assertThat(client.leases().renew("c", BANK, "i-1", LEASE, BUDGET)).isEqualTo(GIVEN);
    }

    @Test
    void sendsADeregistration() {
        client.leases().deregister(BANK, "i-1", BUDGET);

        assertThat(only().method()).isEqualTo("DELETE");
        assertThat(only().path()).isEqualTo("/v1/participants/bank/instances/i-1");
    }

    @Test
    void clientRequiresAtLeastOneCoordinator() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestClients.settings(List.of(), null, BUDGET, BUDGET, BUDGET));
    }
}
