package dev.concordat.participant.calls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.testapp.Markers;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.internal.id.TransactionIds;
import dev.concordat.verification.support.PostgresServer;
import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a participant's response for each way that a handler can produce it, and for repeated requests. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ResponsesIT {

    private static final TransactionIds IDS =
            new TransactionIds(InstantSource.fixed(Instant.ofEpochMilli(1_790_000_100_000L)));
    private static final String PREPARED = "\"1\";participant=\"bank\";vote=prepared";

    private final StubCoordinator coordinator = new StubCoordinator();
    private RunningNotes bank;
    private String transaction = "";
    private String rules = "";

    @BeforeAll
    void start() {
        bank = startBank();
    }

    private RunningNotes startBank(String... properties) {
        return RunningNotes.start(
                CallsApplication.class,
                PostgresServer.shared().createDatabase(),
                "bank",
                coordinator,
                Stream.concat(Stream.of(properties), Stream.of("concordat.participant.lock-timeout=2s"))
                        .toArray(String[]::new));
    }

    /** A service refuses a call id that has written before. */
    @BeforeEach
    void newTransaction() {
        transaction = IDS.next().value();
        rules = ";prepare=on-request;rules=single-transaction";
    }

    @AfterAll
    void stop() {
        bank.close();
        coordinator.close();
    }

    @BeforeEach
    void clear() {
        bank.abortUnfinished();
        bank.clear();
        bank.bean(Rooms.class).startAgain();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/callable/a", "/mono-here/a", "/mono-elsewhere/a", "/deferred/a", "/future/a"})
    void workWithTheContextIsReportedFromAnyThread(String path) throws Exception {
        HttpResponse<String> response = call(path);

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("done");
        assertHoldsTheWrite(response);
    }

    @Test
    void aFutureThatFailsLeavesNothing() throws Exception {
        HttpResponse<String> response = call("/future-fails/a");

        assertThat(response.statusCode()).isEqualTo(409);
        assertThat(branches(response)).isEmpty();
        assertThat(bank.unfinished()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/half-written/a", "/large-then-error/a"})
    void aFailureInTheMiddleOfTheBodyIsNoSuccess(String path) throws Exception {
        HttpResponse<String> response = call(path);

        assertThat(response.statusCode()).isEqualTo(500);
        assertThat(branches(response)).isEmpty();
        assertThat(bank.unfinished()).isEmpty();
    }

    @Test
    void innerFiltersResponseWrapperSurvivesADispatch() throws Exception {
        HttpResponse<String> response = call("/etag/a");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("done");
        assertHoldsTheWrite(response);
    }

    @Test
    void streamWaitsForTheWorkAndArrivesComplete() throws Exception {
        HttpResponse<String> response = call("/stream/a");

        assertThat(response.body()).isEqualTo("ab");
        assertHoldsTheWrite(response);
    }

    @Test
    void servletAsyncModeLosesNeitherBodyNorBranches() throws Exception {
        HttpResponse<String> response = call("/async-context/a");

        assertThat(response.body()).isEqualTo("body");
        assertHoldsTheWrite(response);
    }

    @Test
    void workAfterTheResponseFailsOnItsOwnThread() throws Exception {
        CallsController controller = bank.bean(CallsController.class);
        CountDownLatch release = controller.hold();
        assertThat(branches(call("/late/a"))).isEmpty();
        release.countDown();

        assertThat(controller.late().get(10, TimeUnit.SECONDS)).hasStackTraceContaining("has already ended");
        assertThat(bank.notes()).isEmpty();
        assertThat(bank.unfinished()).isEmpty();
    }

    @Test
    void responseInATransactionIsNotCacheable() throws Exception {
        HttpResponse<String> response = call("/write/a");

        assertHoldsTheWrite(response);
        assertThat(response.headers().firstValue("Cache-Control")).hasValue("no-store");
    }

    /** The client resends the request automatically, below the layer that assigned the branch name. */
    @Test
    void requestRepeatedForAuthenticationPrepares() throws Exception {
        HttpClient named = HttpClient.newBuilder()
                .authenticator(new Authenticator() {
                    @Override
                    protected PasswordAuthentication getPasswordAuthentication() {
                        return new PasswordAuthentication("guest", "secret".toCharArray());
                    }
                })
                .build();

        HttpResponse<String> response = named.send(request("/authenticated/a"), BodyHandlers.ofString());

        assertThat(response.previousResponse().orElseThrow().statusCode()).isEqualTo(401);
        assertThat(response.body()).isEqualTo("done");
        assertHoldsTheWrite(response);
    }

    /** Early prepare fences a repeated request, and where work without a context is allowed, only the response can refuse untracked work. */
    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @SuppressWarnings("JUnitMethodInvoked") // Repeats some of the enclosing tests in this mode.
    class WithEarlyPrepare {

        @BeforeAll
        void restart() {
            bank.close();
            bank = startBank("concordat.threads.contextless-work=warn");
        }

        @BeforeEach
        void prepareEarly() {
            rules = ";rules=single-transaction";
        }

        @Test
        void workWithoutTheContextCausesARefusal() throws Exception {
            assertThat(branches(call("/deferred-elsewhere/a")))
                    .startsWith("\"1\";participant=\"bank\";vote=refused;cause=")
                    .contains("another thread");
        }

        @Test
        void untrackedWorkIsRefusedEvenIfItEndsBeforeTheHandler() throws Exception {
            assertThat(branches(call("/early-complete/a")))
                    .startsWith("\"1\";participant=\"bank\";vote=refused;cause=")
                    .contains("another thread");
        }

        @Test
        void repeatedRequestPreparesOnce() throws Exception {
            assertThat(branches(call("/write/a"))).isEqualTo(PREPARED);

            HttpResponse<String> repeated = call("/write/b");

            assertThat(repeated.statusCode()).isGreaterThanOrEqualTo(400);
            assertThat(branches(repeated)).doesNotContain("vote=prepared");
            assertThat(bank.prepared()).hasSize(1);
        }

        @Test
        void requestAfterAWriteWithTheSameIdIsRefusedAndKeepsItsStatus() throws Exception {
            assertThat(branches(call("/write/a"))).isEqualTo(PREPARED);

            HttpResponse<String> poll = call("/idle");

            assertThat(poll.statusCode()).isEqualTo(200);
            assertThat(branches(poll)).startsWith("\"1\";participant=\"bank\";vote=refused");
        }

        @Test
        void concurrentDuplicateRequestPreparesOnce() throws Exception {
            List<CompletableFuture<HttpResponse<String>>> twice = Stream.of("/write/a", "/write/b")
                    .map(path -> bank.client().callAsync(path, header()))
                    .toList();

            long prepared = twice.stream()
                    .map(CompletableFuture::join)
                    .filter(response -> branches(response).equals(PREPARED))
                    .count();

            assertThat(prepared).isEqualTo(1);
            assertThat(bank.prepared()).hasSize(1);
        }

        @Test
        void failedDuplicateDoesNotRollBackTheOtherExecutionsBranch() throws Exception {
            CountDownLatch release = bank.bean(CallsController.class).hold();
            CompletableFuture<HttpResponse<String>> failing = bank.client().callAsync("/write-hold-fail/a", header());
            Awaitility.await()
                    .atMost(Duration.ofSeconds(10))
                    .until(() -> !bank.prepared().isEmpty());
            CompletableFuture<HttpResponse<String>> other = bank.client().callAsync("/write/b", header());
            Awaitility.await()
                    .atMost(Duration.ofSeconds(10))
                    .until(() -> other.isDone()
                            || !bank.query("select 1 from pg_stat_activity where wait_event_type = 'Lock'"
                                            + " and datname = current_database()")
                                    .isEmpty());
            release.countDown();

            assertThat(branches(failing.join())).doesNotContain("vote=prepared");
            boolean voted = branches(other.join()).equals(PREPARED);
            assertThat(bank.prepared()).hasSize(voted ? 1 : 0);
        }

        @ParameterizedTest
        @ValueSource(strings = {"/callable/a", "/mono-here/a", "/mono-elsewhere/a", "/deferred/a", "/future/a"})
        void workWithTheContextIsReportedFromAnyThread(String path) throws Exception {
            HttpResponse<String> response = call(path);

            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.body()).isEqualTo("done");
            assertThat(branches(response)).isEqualTo(PREPARED);
            assertThat(bank.prepared()).hasSize(1);
        }

        @Test
        void aFutureThatFailsLeavesNothing() throws Exception {
            ResponsesIT.this.aFutureThatFailsLeavesNothing();
        }
    }

    private void assertHoldsTheWrite(HttpResponse<String> response) {
        assertThat(branches(response)).contains("\"1\";participant=\"bank\";instance=");
        assertThat(bank.client().order("prepare", transaction, "1")).contains("\"prepared\"");
        assertThat(bank.commitPrepared()).containsExactly("a");
    }

    private String header() {
        return "\"" + transaction + "\";timeout=60000;branch=\"1\"" + rules;
    }

    private HttpResponse<String> call(String path) {
        return bank.client().call(path, header());
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create(bank.url(path)))
                .header("Concordat-Transaction", header())
                .POST(BodyPublishers.noBody())
                .build();
    }

    private static String branches(HttpResponse<String> response) {
        return Markers.removeFrom(
                response.headers().firstValue("Concordat-Branches").orElse("no header"));
    }
}
