package dev.concordat.participant.internal.feature.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.CoordinatorSettings;
import dev.concordat.participant.internal.coordinator.client.NodeSource;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.lock.TimedLock;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TimedLockRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.json.Json;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests timed locks against coordinators that lose responses or fail. */
class TimedLockFaultsTest {

    private static final Response GRANTED = new Response(200, "{\"token\":7}");

    private final StubCoordinator first = new StubCoordinator();
    private final StubCoordinator second = new StubCoordinator();
    private final CoordinatorClient client = TestClients.of(new CoordinatorSettings(
            NodeSource.of(List.of(URI.create(first.url()), URI.create(second.url()))),
            null,
            Duration.ofSeconds(5),
            Duration.ofSeconds(5),
            Duration.ofMillis(500),
            null,
            false));
    private final CoordinatorTimedLocks locks =
            new CoordinatorTimedLocks(() -> TestDefaults.clusters(client), new ParticipantName("shop"));

    @AfterEach
    void stop() {
        locks.close();
        first.close();
        second.close();
    }

    @Test
    void lostGrantIsRequestedAgainForTheSameHolder() {
        first.respondWith(request -> new Response(0, ""));
        second.respondWith(request -> GRANTED);

        assertThat(locks.tryAcquire("job", Duration.ofMinutes(1)).orElseThrow().token())
                .isEqualTo(7);
        assertThat(second.requests().get(0).body())
                .isEqualTo(first.requests().get(0).body());
    }

    @Test
    void unknownRouteIsNotMistakenForAHeldLock() {
        first.respondWith(request -> new Response(404, "{\"type\":\"urn:concordat:problem:not-found\"}"));

        assertThatThrownBy(() -> locks.tryAcquire("job", Duration.ofMinutes(1))).hasMessageContaining("not-found");
    }

    @Test
    void nameWithASlashStaysOutOfThePath() {
        first.respondWith(request -> GRANTED);

        assertThat(locks.tryAcquire("a/b", Duration.ofMinutes(1))).isPresent();
        assertThat(first.requests()).extracting(StubCoordinator.Request::path).containsExactly("/v1/lock");
    }

    @Test
    void deferredLockOutlastsTheDeadlineInCaseTheProcessDies() {
        BranchScope scope = releaseInTransactionOfAnHour(ttl -> GRANTED);

        assertThat(renewals().get(0)).isGreaterThan(scope.timeLeft());
        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    @Test
    void deferredLockIsRenewedWithinTheLimitOfTheCoordinators() {
        BranchScope scope =
                releaseInTransactionOfAnHour(ttl -> ttl.toSeconds() > 0 ? problem(400, "invalid-request") : GRANTED);

        assertThat(renewals()).anyMatch(ttl -> ttl.toSeconds() == 0);
        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    @Test
    void lockThatCannotBeKeptAbortsTheTransaction() {
        AtomicBoolean failed = new AtomicBoolean();
        BranchScope scope = releaseInTransactionOfAnHour(
                ttl -> failed.get() ? GRANTED : new Response(200, "truncated"), () -> failed.set(true));

        assertThat(scope.branches().globalAbortCause().orElseThrow().reason()).isEqualTo("coordinator-unavailable");
    }

    private BranchScope releaseInTransactionOfAnHour(Function<Duration, Response> renewal) {
        return releaseInTransactionOfAnHour(renewal, () -> {});
    }

    /** Returns once the lock is released. The stub grants the completion lock, as if the transaction had finished. */
    private BranchScope releaseInTransactionOfAnHour(Function<Duration, Response> renewal, Runnable afterClose) {
        Stream.of(first, second)
                .forEach(node -> node.respondWith(
                        request -> renewedTtl(request).map(renewal).orElse(GRANTED)));
        TimedLock lock = locks.tryAcquire("job", Duration.ofSeconds(1)).orElseThrow();
        BranchScope scope = TestDefaults.scope(
                TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]),
                BranchRegistry.ofInitiator(new ParticipantName("shop"), false),
                Duration.ofHours(1),
                System::nanoTime);
        BranchScope.Binding binding = scope.bind();
        try (binding) {
            lock.close();
        }
        afterClose.run();
        await().until(() -> requests()
                .anyMatch(request ->
                        request.method().equals("DELETE") && request.path().endsWith("/job")));
        return scope;
    }

    private Stream<StubCoordinator.Request> requests() {
        return Stream.concat(first.requests().stream(), second.requests().stream());
    }

    private List<Duration> renewals() {
        return requests().flatMap(request -> renewedTtl(request).stream()).toList();
    }

    private static Optional<Duration> renewedTtl(StubCoordinator.Request request) {
        return request.path().endsWith("/job") && request.body().contains("token")
                ? Optional.of(
                        Json.wire().read(request.body(), TimedLockRequest.class).ttl())
                : Optional.empty();
    }

    private static Response problem(int status, String slug) {
        return new Response(status, "{\"type\":\"urn:concordat:problem:" + slug + "\"}");
    }
}
