package dev.concordat.participant.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.ParticipantName;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class LeaseTest {

    private static final String PATH = "/v1/participants/bank/instances/i-1";

    private final StubCoordinator coordinator = new StubCoordinator();
    private final ClusterContact contact =
            new ClusterContact(Duration.ofNanos(1), () -> {}, System::nanoTime, InstantSource.system());
    private final AtomicLong nanos = new AtomicLong();
    private final LeaseRequest request = new LeaseRequest("http://localhost:1", null, "i-1", List.of());
    private final Lease lease = leaseOf(List.of("i-1"));

    private final Logger logger = (Logger) LoggerFactory.getLogger(Lease.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        logger.setLevel(Level.INFO);
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        logger.setLevel(null);
        coordinator.close();
    }

    private Lease leaseOf(List<String> names) {
        return new Lease(
                TestClients.of(TestClients.settings(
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

    private List<String> requests() {
        return coordinator.requests().stream()
                .map(request -> request.method() + " " + request.path())
                .toList();
    }

    private long count(String text) {
        return log.list.stream()
                .filter(event -> event.getMessage().startsWith(text))
                .count();
    }

    @Test
    void registersRenewsAndLeaves() {
        lease.renew();
        lease.renew();
        lease.close();

        assertThat(requests()).containsExactly("PUT " + PATH, "PUT " + PATH, "DELETE " + PATH);
        assertThat(count("Registered with the coordinators")).isOne();
    }

    @Test
    void aRegisteredInstanceLeavesWhenItsDatabasesConflict() {
        lease.renew();
        coordinator.respondWith(sent -> new Response(409, "{\"type\":\"urn:concordat:problem:database-conflict\"}"));

        lease.renew();

        assertThat(requests()).endsWith("DELETE " + PATH);
    }

    @Test
    void aDatabaseConflictRefusesBranchesUntilARegistrationSucceeds() {
        coordinator.respondWith(sent ->
                new Response(409, "{\"type\":\"urn:concordat:problem:database-conflict\",\"detail\":\"a and b\"}"));
        lease.renew();
        coordinator.respondWith(sent -> new Response(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}"));
        lease.renew();
        assertThat(contact.refusal()).contains("database-conflict", "a and b");

        coordinator.respondWith(StubCoordinator::committing);
        lease.renew();
        assertThat(contact.refusal()).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            401 | {"type":"urn:concordat:problem:unauthenticated"} | concordat.coordinator.token
            403 | {"type":"urn:concordat:problem:forbidden"}       | concordat.coordinator.token
            200 | {"cluster":"other"}                              | concordat.cluster-id
            """)
    void instanceThatCouldNotLearnOutcomesRefusesBranchesImmediately(int status, String body, String remedy) {
        coordinator.respondWith(sent -> new Response(status, body));
        lease.renew();
        assertThat(contact.refusal()).contains(remedy);

        coordinator.respondWith(StubCoordinator::committing);
        lease.renew();
        assertThat(contact.refusal()).isNull();
    }

    private void advance(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    @Test
    void probeRegistersUnlessThatWasJustDone() {
        lease.renewIfStale();
        advance(Lease.MIN_RENEWAL_INTERVAL);
        lease.renewIfStale();
        assertThat(requests()).hasSize(1);
        coordinator.reset();

        advance(Duration.ofNanos(1));
        lease.renewIfStale();
        lease.renewIfStale();

        assertThat(requests()).containsExactly("PUT " + PATH);
    }

    @Test
    void probePreservesTheInterruptFlag() {
        advance(Duration.ofHours(1));
        Thread.currentThread().interrupt();

        lease.renewIfStale();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(requests()).isEmpty();
    }

    @Test
    void unregisteredInstanceDoesNotDeregister() {
        coordinator.respondWith(request -> new Response(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}"));
        lease.renew();
        lease.close();

        assertThat(requests()).containsExactly("PUT " + PATH);
    }

    @Test
    void rejectionIsWarnedAboutOnceUntilARegistrationSucceeds() {
        coordinator.respondWith(request -> new Response(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}"));
        lease.renew();
        lease.renew();
        assertThat(count("Could not register with the coordinators")).isOne();

        coordinator.respondWith(StubCoordinator::committing);
        lease.renew();
        assertThat(count("Registered with the coordinators")).isOne();

        coordinator.respondWith(request -> new Response(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}"));
        lease.renew();
        assertThat(count("Could not register with the coordinators")).isEqualTo(2);
        lease.close();
        assertThat(requests()).doesNotContain("DELETE " + PATH);
    }

    @Test
    void noBranchBeginsWhileUnregisteredOrCoordinatorsAreClosed() {
        coordinator.respondWith(request -> new Response(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}"));
        lease.renew();
        assertThat(contact.refusal()).startsWith("no coordinator has accepted this instance's registration");

        coordinator.respondWith(request -> new Response(200, "{\"closedFor\":\"PT4M\"}"));
        lease.renew();
        assertThat(contact.refusal()).startsWith("the coordinators were restored from a backup");

        coordinator.respondWith(StubCoordinator::committing);
        lease.renew();
        assertThat(contact.refusal()).isNull();
    }

    /** A branch is about to begin, and others are waiting behind it. */
    @Test
    @Tag("slow")
    void probeDoesNotWaitForAHangingRenewal() {
        // Each name is awaited as long as a probe may take. With a single name, renewal and probe would end at the same
        // moment.
        Lease slow = leaseOf(IntStream.rangeClosed(1, 8).mapToObj(i -> "i-" + i).toList());
        CountDownLatch silence = new CountDownLatch(1);
        CountDownLatch requests = new CountDownLatch(1);
        coordinator.respondWith(request -> {
            requests.countDown();
            waitFor(silence);
            return StubCoordinator.committing(request);
        });
        CompletableFuture<Void> renewal = CompletableFuture.runAsync(slow::renew);
        waitFor(requests);

        slow.renewIfStale();

        assertThat(requests()).noneMatch(request -> request.endsWith("/i-8"));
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
        lease.close();
        advance(Lease.MIN_RENEWAL_INTERVAL.multipliedBy(2));

        lease.renewIfStale();

        assertThat(requests()).containsExactly("PUT " + PATH, "DELETE " + PATH);
    }
}
