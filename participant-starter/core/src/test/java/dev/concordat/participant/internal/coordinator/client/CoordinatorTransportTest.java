package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the interpretation of HTTP responses from a coordinator or from a proxy in front of it. */
class CoordinatorTransportTest {

    private static final String PROBLEM = "application/problem+json";
    private static final String UNAVAILABLE = "{\"type\":\"urn:concordat:problem:unavailable\"}";

    /** For requests that count as lost however short the timeout is. */
    private static final Duration SHORT = Duration.ofMillis(300);

    /** For several attempts. */
    private static final Duration LONG = Duration.ofSeconds(1);

    /** For requests that a response ends early. */
    private static final Duration LONGEST = Duration.ofSeconds(20);

    private static final TransactionId TRANSACTION = TransactionId.parse("01JD7V9K2M3N4P5Q6R7S8T9VWX");

    private final StubCoordinator coordinator = new StubCoordinator();

    @AfterEach
    void stop() {
        coordinator.close();
    }

    @Test
    void coordinatorsRejectionCountsAsNotDelivered() {
        coordinator.respondWith(StubCoordinator::refusing);

        assertThat(refused()).isInstanceOf(RequestResult.NotDelivered.class);
        assertThat(undecided()).isInstanceOf(CommitReply.NothingDecided.class);
    }

    /** The budget of one second then leaves no time for another attempt. */
    @ParameterizedTest
    @CsvSource({"503, overloaded, 1", "429, rate-limited, 10"})
    void overloadedNodeIsNotRetriedBeforeRetryAfter(int status, String slug, int seconds) {
        coordinator.respondWith(request -> refusal(status, slug, seconds));

        send(LONG);

        assertThat(coordinator.requests()).hasSize(1);
    }

    /** A new leader is elected in less than the one second that Retry-After can express. */
    @ParameterizedTest
    @CsvSource({"503, unavailable, 1", "503, overloaded, 100", "503, overloaded, -1"})
    void otherRejectionsAreRetriedSoon(int status, String slug, int seconds) {
        coordinator.respondWith(request -> refusal(status, slug, seconds));

        send(LONG);

        assertThat(coordinator.requests()).hasSizeGreaterThan(1);
    }

    private static StubCoordinator.Response refusal(int status, String slug, int seconds) {
        return new StubCoordinator.Response(
                status, PROBLEM, "{\"type\":\"urn:concordat:problem:" + slug + "\"}", seconds);
    }

    @Test
    void requestRejectedByAProxyMayHaveBeenDecided() {
        coordinator.respondWith(StubCoordinator::proxying);

        assertThat(send(SHORT)).isInstanceOf(RequestResult.Lost.class);
        assertThat(commit(SHORT)).isInstanceOf(CommitReply.Unknown.class);
    }

    @Test
    void retriesTheCoordinatorsAfterAProxysRejection() {
        AtomicInteger requests = new AtomicInteger();
        coordinator.respondWith(request -> requests.incrementAndGet() == 1
                ? StubCoordinator.proxying(request)
                : StubCoordinator.committing(request));

        assertThat(commit(LONGEST)).isInstanceOf(CommitReply.Committed.class);

        assertThat(requests).hasValue(2);
    }

    @Test
    void laterCoordinatorRejectionDoesNotOverrideAProxys() {
        AtomicInteger requests = new AtomicInteger();
        coordinator.respondWith(request -> requests.incrementAndGet() == 1
                ? StubCoordinator.proxying(request)
                : StubCoordinator.refusing(request));

        assertThat(commit(LONG)).isInstanceOf(CommitReply.Unknown.class);

        assertThat(requests).hasValueGreaterThan(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "application/problem+json               | {'type':'urn:concordat:problem:overloaded'}  | NotDelivered",
                "Application/Problem+JSON;charset=utf-8 | {'type':'urn:concordat:problem:unavailable'} | NotDelivered",
                "application/json                       | {'type':'urn:concordat:problem:unavailable'} | Lost",
                "text/plain                             | {'type':'urn:concordat:problem:unavailable'} | Lost",
                "application/problem+json               | {'type':'urn:concordat:problem:unavailable'  | Lost",
                "application/problem+json               | {'type':'urn:concordat:problem:unavailable'}x| Lost",
                "application/problem+json               | 'urn:concordat:problem:unavailable'          | Lost",
                "application/problem+json               | {'type':['urn:concordat:problem:overloaded']}| Lost",
                "application/problem+json               | {'type':'about:blank'}                       | Lost",
                "application/problem+json               | {'status':503}                               | Lost",
                "application/problem+json               | <html>                                       | Lost",
                "application/problem+json               | null                                         | Lost",
            },
            quoteCharacter = '`')
    void onlyACoordinatorsProblemProvesNothingWasDecided(String contentType, String body, String output) {
        String json = body.replace('\'', '"');
        coordinator.respondWith(request -> new StubCoordinator.Response(503, contentType, json));

        RequestResult reply = output.equals("Lost") ? send(SHORT) : refused();
        assertThat(reply.getClass().getSimpleName()).isEqualTo(output);
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 400, 401, 403, 404, 408, 409, 410, 413, 421})
    void proxysErrorPageLeavesTheOutcomeUnknown(int status) {
        coordinator.respondWith(
                request -> new StubCoordinator.Response(status, "text/html", "<h1>transaction-unknown</h1>"));

        assertThat(commit(SHORT)).isInstanceOf(CommitReply.Unknown.class);
    }

    @ParameterizedTest
    @CsvSource({"400, id-from-the-future", "401, unauthenticated", "404, transaction-unknown", "413, too-large"})
    void theRejectionOfACoordinatorMeansThatNothingWasDecided(int status, String slug) {
        coordinator.respondWith(
                request -> new StubCoordinator.Response(status, "{\"type\":\"urn:concordat:problem:" + slug + "\"}"));

        assertThat(commit(LONGEST)).isInstanceOf(CommitReply.NothingDecided.class);
    }

    @Test
    void emptyRejectionCountsAsLost() {
        coordinator.respondWith(request -> new StubCoordinator.Response(503, PROBLEM, ""));

        assertThat(send(SHORT)).isInstanceOf(RequestResult.Lost.class);
    }

    @ParameterizedTest
    @CsvSource({"200, 0, Responded", "200, 1, Lost", "503, 0, NotDelivered", "503, 1, Lost"})
    void oversizedResponseCountsAsLost(int status, int finished, String output) {
        String body = UNAVAILABLE + " ".repeat(ResponseReader.MAX_BODY_BYTES - UNAVAILABLE.length() + finished);
        coordinator.respondWith(request -> new StubCoordinator.Response(status, body));

        RequestResult reply = switch (output) {
            case "Lost" -> send(SHORT);
            case "Responded" -> send(LONGEST);
            default -> refused();
        };
        assertThat(reply.getClass().getSimpleName()).isEqualTo(output);
    }

    /** An application that does not participate has no lease from which to learn the leader. */
    @Test
    void leaderIsTriedFirstOnceAnotherNodeNamesIt() {
        try (StubCoordinator leader = new StubCoordinator()) {
            coordinator.follow(leader);
            CoordinatorClient client = TestClients.of(TestClients.settings(
                    List.of(URI.create(coordinator.url()), URI.create(leader.url())), null, LONGEST, LONGEST, LONGEST));

            client.commit(TRANSACTION, List.of(), LONGEST, LONGEST, true, null);
            client.commit(TRANSACTION, List.of(), LONGEST, LONGEST, true, null);
            client.commit(TRANSACTION, List.of(), LONGEST, LONGEST, true, null);

            assertThat(coordinator.requests()).hasSize(1);
            assertThat(leader.requests()).hasSize(2);
        }
    }

    /**
     * Retries a lost request. After one timed-out attempt, as on a paused machine, rejections no longer prove that
     * nothing was decided.
     */
    private RequestResult refused() {
        RequestResult reply = send(LONG);
        for (int repeated = 0; repeated < 2 && reply instanceof RequestResult.Lost; repeated++) {
            reply = send(LONG);
        }
        return reply;
    }

    private CommitReply undecided() {
        CommitReply reply = commit(LONG);
        for (int repeated = 0; repeated < 2 && reply instanceof CommitReply.Unknown; repeated++) {
            reply = commit(LONG);
        }
        return reply;
    }

    private RequestResult send(Duration budget) {
        return new CoordinatorTransport(settings(budget)).send("POST", "/v1/transactions/x/commit", "{}", budget);
    }

    private CommitReply commit(Duration budget) {
        return TestClients.of(settings(budget)).commit(TRANSACTION, List.of(), budget, budget, true, null);
    }

    private CoordinatorSettings settings(Duration budget) {
        Duration timeout = budget.compareTo(LONG) > 0 ? budget : Duration.ofMillis(900);
        return TestClients.settings(List.of(URI.create(coordinator.url())), null, timeout, timeout, timeout);
    }
}
