package dev.concordat.participant.internal.transaction.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Request;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that aborts that no coordinator confirmed are resent. */
class AbortRetriesTest {

    private static final Duration LONG = Duration.ofSeconds(20);

    private final StubCoordinator coordinator = new StubCoordinator();
    private final List<Request> accepted = new CopyOnWriteArrayList<>();
    private final TransactionIds ids = new TransactionIds(Clock.systemUTC());
    private final CoordinatorClient client =
            TestClients.of(TestClients.settings(List.of(URI.create(coordinator.url())), null, LONG, LONG, LONG));
    private final AbortRetries retries = new AbortRetries(client, 2);
    private final Initiator initiator = Initiators.of(
            client,
            new InitiatorSettings(
                    new ParticipantName("travel"),
                    Duration.ofMinutes(2),
                    Duration.ofMillis(200),
                    Duration.ofMillis(200),
                    Duration.ZERO));

    @AfterEach
    void stop() {
        retries.close(Duration.ZERO);
        initiator.close();
        coordinator.close();
    }

    private StubCoordinator.Response accept(Request request) {
        accepted.add(request);
        return StubCoordinator.committing(request);
    }

    private BranchScope prepared() {
        BranchScope scope = Initiators.begin(initiator, GlobalTransactionOptions.DEFAULTS);
        scope.branches().local().recordVote(scope.branches().local().open(), Vote.PREPARED);
        return scope;
    }

    private void awaitAbortOf(TransactionId id) {
        await().atMost(LONG)
                .untilAsserted(() ->
                        assertThat(accepted).extracting(Request::path).contains("/v1/transactions/" + id + "/abort"));
    }

    @Test
    void abortIsDeliveredWithItsBranchesWhenTheCoordinatorReturns() {
        coordinator.respondWith(StubCoordinator::refusing);
        BranchScope scope = prepared();
        initiator.abortAfterFailure(scope, new IllegalStateException("failed"));

        coordinator.respondWith(this::accept);

        awaitAbortOf(scope.transaction());
        assertThat(accepted).anySatisfy(request -> assertThat(request.body()).contains("\"participant\":\"travel\""));
    }

    @Test
    void unknownCommitOutcomeIsFollowedByAnAbort() {
        coordinator.respondWith(
                request -> request.path().endsWith("/abort") ? accept(request) : StubCoordinator.proxying(request));
        BranchScope scope = prepared();

        assertThatThrownBy(() -> initiator.complete(scope, null)).isInstanceOf(UnknownOutcomeException.class);

        awaitAbortOf(scope.transaction());
    }

    @Test
    void abortThatIsAlwaysRejectedDoesNotBlockOthers() {
        TransactionId rejected = ids.next();
        TransactionId other = ids.next();
        coordinator.respondWith(request -> request.path().contains(rejected.value())
                ? new StubCoordinator.Response(403, "{\"type\":\"urn:concordat:problem:forbidden\"}")
                : accept(request));

        retries.add(rejected, "failed", List.of(), LONG);
        retries.add(other, "failed", List.of(), LONG);

        awaitAbortOf(other);
    }

    @Test
    void expiredAbortIsDropped() {
        coordinator.respondWith(this::accept);
        TransactionId expired = ids.next();
        TransactionId current = ids.next();

        retries.add(expired, "failed", List.of(), Duration.ZERO);
        retries.add(current, "failed", List.of(), LONG);

        awaitAbortOf(current);
        assertThat(accepted).noneMatch(request -> request.path().contains(expired.value()));
    }

    @Test
    void queueHoldsTenThousandAborts() {
        coordinator.respondWith(StubCoordinator::refusing);
        AbortRetries standard = new AbortRetries(client);

        long queued = IntStream.rangeClosed(0, 10_000)
                .filter(number -> standard.add(ids.next(), "failed", List.of(), Duration.ofHours(1)))
                .count();
        standard.close(Duration.ZERO);

        assertThat(queued).isEqualTo(10_000);
    }

    @Test
    void queueIsBoundedAndShutdownDeliversIt() {
        coordinator.respondWith(StubCoordinator::refusing);
        TransactionId first = ids.next();
        TransactionId second = ids.next();
        assertThat(retries.add(first, "failed", List.of(), LONG)).isTrue();
        assertThat(retries.add(second, "failed", List.of(), LONG)).isTrue();
        assertThat(retries.add(ids.next(), "failed", List.of(), LONG)).isFalse();
        coordinator.respondWith(this::accept);

        retries.close(LONG);

        assertThat(accepted)
                .extracting(Request::path)
                .contains("/v1/transactions/" + first + "/abort", "/v1/transactions/" + second + "/abort");
        assertThat(retries.add(ids.next(), "failed", List.of(), LONG)).isFalse();
    }
}
