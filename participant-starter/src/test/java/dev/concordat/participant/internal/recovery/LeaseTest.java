package dev.concordat.participant.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.concordat.participant.internal.client.CoordinatorClient;
import dev.concordat.participant.internal.client.CoordinatorSettings;
import dev.concordat.participant.internal.client.LeaseReply;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Answer;
import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.ParticipantName;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LeaseTest {

    private static final String PATH = "/v1/participants/bank/instances/i-1";

    private final StubCoordinator coordinator = new StubCoordinator();
    private final ClusterContact contact = new ClusterContact(Duration.ofNanos(1));
    private final AtomicLong nanos = new AtomicLong();
    private volatile LeaseRequest request = new LeaseRequest("http://localhost:1", null);
    private final Lease lease = leaseOf(List.of("i-1"));

    private final Logger logger = (Logger) LoggerFactory.getLogger(Lease.class);
    private final ListAppender<ILoggingEvent> said = new ListAppender<>();

    @BeforeEach
    void listen() {
        logger.setLevel(Level.INFO);
        said.start();
        logger.addAppender(said);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(said);
        logger.setLevel(null);
        coordinator.close();
    }

    private Lease leaseOf(List<String> names) {
        return new Lease(
                new CoordinatorClient(new CoordinatorSettings(
                        List.of(URI.create(coordinator.url())),
                        null,
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(5))),
                contact,
                "concordat",
                new ParticipantName("bank"),
                names,
                () -> request,
                nanos::get);
    }

    private List<String> asked() {
        return coordinator.requests().stream()
                .map(request -> request.method() + " " + request.path())
                .toList();
    }

    private long count(String text) {
        return said.list.stream()
                .filter(event -> event.getMessage().startsWith(text))
                .count();
    }

    @Test
    void registersRenewsAndLeaves() {
        lease.renew();
        lease.renew();
        lease.end();

        assertThat(asked()).containsExactly("PUT " + PATH, "PUT " + PATH, "DELETE " + PATH);
        assertThat(count("Registered with the coordinators")).isOne();
    }

    private static Answer withoutPolling(StubCoordinator.Request sent) {
        return sent.body().contains("channel")
                ? new Answer(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}")
                : new Answer(200, "{}");
    }

    @Test
    void fallsBackToCallbacksUntilTheCoordinatorsSupportPolling() {
        request = new LeaseRequest("http://localhost:1", null, "i-1", List.of());
        coordinator.behave(LeaseTest::withoutPolling);
        lease.renew();
        assertThat(lease.status().kind()).isEqualTo(LeaseReply.Kind.CALLBACKS);

        coordinator.behave(sent -> new Answer(200, "{\"channel\":\"i-1\"}"));
        lease.renew();
        assertThat(lease.status().kind()).isEqualTo(LeaseReply.Kind.POLLING);
    }

    @Test
    void aJobWithOldCoordinatorsReportsTheProblemAndStillBeginsBranches() {
        request = new LeaseRequest(null, null, "i-1", null);
        coordinator.behave(LeaseTest::withoutPolling);

        lease.renew();

        assertThat(lease.status().problem()).contains("no web server", "Upgrade all coordinators");
        assertThat(contact.refusal()).isNull();
    }

    @Test
    void aRegisteredInstanceLeavesWhenItsDatabasesConflict() {
        lease.renew();
        coordinator.behave(sent -> new Answer(409, "{\"type\":\"urn:concordat:problem:database-conflict\"}"));

        lease.renew();

        assertThat(asked()).endsWith("DELETE " + PATH);
    }

    @Test
    void aDatabaseConflictRefusesBranchesUntilARegistrationSucceeds() {
        coordinator.behave(sent ->
                new Answer(409, "{\"type\":\"urn:concordat:problem:database-conflict\",\"detail\":\"a and b\"}"));
        lease.renew();
        coordinator.behave(sent -> new Answer(403, "{\"type\":\"urn:concordat:problem:forbidden\"}"));
        lease.renew();
        assertThat(contact.refusal()).contains("database-conflict", "a and b");

        coordinator.behave(StubCoordinator::committing);
        lease.renew();
        assertThat(contact.refusal()).isNull();
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    @Test
    void probeRegistersUnlessThatWasJustDone() {
        lease.look();
        pass(Lease.JUST_NOW);
        lease.look();
        assertThat(asked()).hasSize(1);
        coordinator.reset();

        pass(Duration.ofNanos(1));
        lease.look();
        lease.look();

        assertThat(asked()).containsExactly("PUT " + PATH);
    }

    @Test
    void probePreservesTheInterruptFlag() {
        pass(Duration.ofHours(1));
        Thread.currentThread().interrupt();

        lease.look();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(asked()).isEmpty();
    }

    @Test
    void unregisteredInstanceDoesNotDeregister() {
        coordinator.behave(request -> new Answer(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}"));
        lease.renew();
        lease.end();

        assertThat(asked()).containsExactly("PUT " + PATH);
    }

    @Test
    void rejectionIsWarnedAboutOnceUntilARegistrationSucceeds() {
        coordinator.behave(request -> new Answer(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}"));
        lease.renew();
        lease.renew();
        assertThat(count("Could not register with the coordinators")).isOne();

        coordinator.behave(StubCoordinator::committing);
        lease.renew();
        assertThat(count("Registered with the coordinators")).isOne();

        coordinator.behave(request -> new Answer(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}"));
        lease.renew();
        assertThat(count("Could not register with the coordinators")).isEqualTo(2);
        lease.end();
        assertThat(asked()).doesNotContain("DELETE " + PATH);
    }

    @Test
    void noBranchBeginsWhileUnregisteredOrCoordinatorsAreClosed() {
        coordinator.behave(request -> new Answer(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}"));
        lease.renew();
        assertThat(contact.refusal()).startsWith("no coordinator has accepted this instance's registration");

        coordinator.behave(request -> new Answer(200, "{\"closedFor\":\"PT4M\"}"));
        lease.renew();
        assertThat(contact.refusal()).startsWith("the coordinators were restored from a backup");

        coordinator.behave(StubCoordinator::committing);
        lease.renew();
        assertThat(contact.refusal()).isNull();
    }

    /** A branch is about to begin, and others are waiting behind it. */
    @Test
    void probeDoesNotWaitForAHangingRenewal() {
        // Each name is awaited as long as a probe may take. With a single name, renewal and probe would end at the same
        // moment.
        Lease slow = leaseOf(IntStream.rangeClosed(1, 8).mapToObj(i -> "i-" + i).toList());
        CountDownLatch silence = new CountDownLatch(1);
        CountDownLatch asked = new CountDownLatch(1);
        coordinator.behave(request -> {
            asked.countDown();
            waitFor(silence);
            return StubCoordinator.committing(request);
        });
        CompletableFuture<Void> renewal = CompletableFuture.runAsync(slow::renew);
        waitFor(asked);

        slow.look();

        assertThat(asked()).noneMatch(request -> request.endsWith("/i-8"));
        silence.countDown();
        renewal.join();
    }

    private static void waitFor(CountDownLatch latch) {
        try {
            assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void probeDoesNotRegisterAfterDeregistration() {
        lease.renew();
        lease.end();
        pass(Lease.JUST_NOW.multipliedBy(2));

        lease.look();

        assertThat(asked()).containsExactly("PUT " + PATH, "DELETE " + PATH);
    }
}
