package dev.concordat.coordinator.dispatch;

import static dev.concordat.coordinator.dispatch.FakeCore.prepared;
import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.coordinator.runtime.AdmissionLimiter;
import dev.concordat.coordinator.runtime.DelayedDeliveries;
import dev.concordat.coordinator.runtime.DeliveryWatch;
import dev.concordat.coordinator.runtime.PendingCall;
import dev.concordat.coordinator.runtime.Proposer;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Committed;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("slow")
@ResourceLock("applications")
class DispatcherTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final FakeCore core = new FakeCore();
    private final ScriptedGateway gateway = new ScriptedGateway();
    private final InstantSource clock = InstantSource.system();
    private final CircuitBreakers circuitBreakers = new CircuitBreakers(CircuitSettings.DEFAULT, clock);
    private final AtomicInteger plans = new AtomicInteger();
    private final AtomicBoolean awaited = new AtomicBoolean();
    private final DeliveryWatch watch = new DeliveryWatch(new AdmissionLimiter());
    private final DelayedDeliveries delayed = new DelayedDeliveries();
    private volatile int brokenPlan;
    private final Dispatcher dispatcher =
            new Dispatcher(this::plan, gateway, core, awaited::get, watch, delayed, clock, TIMEOUT);

    private DeliveryPlan plan() {
        if (plans.incrementAndGet() == brokenPlan) {
            DeliveryPlan broken = mock();
            when(broken.wakeAt()).thenThrow(new IllegalStateException("a test's"));
            when(broken.next(anyLong(), any())).thenThrow(new IllegalStateException("a test's"));
            return broken;
        }
        return new DeliveryPlan(DispatchSettings.DEFAULT, circuitBreakers, new Random(1));
    }

    @BeforeEach
    void start() {
        core.listen(dispatcher);
        core.register("bank-a", "1", "http://localhost:1");
        core.register("bank-b", "1", "http://localhost:2");
        dispatcher.start();
    }

    @AfterEach
    void stop() {
        dispatcher.close();
    }

    @Test
    void nothingIsSentBeforeADecisionIsApplied() {
        dispatcher.onLeaderReady(core.applied());
        TransactionId id = core.id();
        core.apply(new Command.Begin(id, null, Duration.ofMinutes(1), null));
        core.apply(new Command.Enlist(id, prepared("1", "bank-a"), null));
        core.commit(prepared("1", "bank-b"));
        await().atMost(TIMEOUT).until(() -> gateway.sent.size() == 1);
        assertThat(gateway.sent).extracting(ParticipantCall::address).containsExactly("http://localhost:2");

        core.apply(new Command.DecideCommit(id, List.of()));

        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
        assertThat(gateway.sent).hasSize(2);
    }

    @Test
    void delayedDeliveryIsSentWithoutAFurtherEvent() {
        dispatcher.onLeaderReady(core.applied());
        core.commit(prepared("1", "bank-b"));
        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
        TransactionId id = core.id();
        delayed.announce(id, "1");

        core.apply(new Command.DecideCommit(id, List.of(prepared("1", "bank-a"))));

        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
        assertThat(gateway.sent).hasSize(2);
    }

    @Test
    void aFollowerSendsNothing() {
        core.commit(prepared("1", "bank-a"));
        dispatcher.onLeaderReady(CoordinatorState.empty());
        dispatcher.onNotLeader();
        TransactionId marker = core.commit(prepared("1", "bank-b"));

        dispatcher.onLeaderReady(core.applied());

        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
        assertThat(gateway.sent).hasSize(2);
        assertThat(gateway.sent.stream()
                        .flatMap(sent -> sent.branches().stream())
                        .map(BranchKey::transaction))
                .contains(marker);
    }

    @Test
    void newLeaderSendsOutstandingDeliveriesFromTheState() {
        core.commit(prepared("1", "bank-a"), prepared("2", "bank-b"));
        core.abort(prepared("1", "bank-a"));

        dispatcher.onLeaderReady(core.applied());

        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
        assertThat(core.submitted(Command.Acknowledge.class)).hasSize(3);
    }

    @Test
    void aParticipantThatHangsDelaysNoOther() {
        gateway.scripts.put("http://localhost:1", ScriptedGateway.hang());
        dispatcher.onLeaderReady(core.applied());

        core.commit(prepared("1", "bank-a"), prepared("2", "bank-b"));

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(core.submitted(Command.Acknowledge.class))
                        .extracting(done -> done.branch().value())
                        .containsExactly("2"));
    }

    @Test
    void endOfTermCancelsCallsAndDropsTheirResults() {
        gateway.scripts.put("http://localhost:1", ScriptedGateway.hang());
        dispatcher.onLeaderReady(core.applied());
        core.commit(prepared("1", "bank-a"));
        await().atMost(TIMEOUT).until(() -> gateway.sent.size() == 1);

        dispatcher.onNotLeader();

        await().atMost(TIMEOUT).until(() -> gateway.interrupted.size() == 1);
        gateway.scripts.clear();
        dispatcher.onLeaderReady(core.applied());
        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
        assertThat(core.submitted(Command.ReportFailure.class)).isEmpty();
    }

    @Test
    void deliveryContinuesAfterAnErrorInTheDispatcherThread() {
        core.broken = new StackOverflowError("a test's");
        dispatcher.onLeaderReady(core.applied());
        core.commit(prepared("1", "bank-a"));
        await().atMost(TIMEOUT).until(() -> core.broken == null);

        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
    }

    @Test
    void replacesABrokenPlan() {
        brokenPlan = 1;
        core.commit(prepared("1", "bank-a"));

        dispatcher.onLeaderReady(core.applied());

        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
        assertThat(plans).hasValue(2);
    }

    @Test
    void errorInACallCountsAsAFailedAttempt() {
        AtomicInteger calls = new AtomicInteger();
        gateway.scripts.put("http://localhost:1", branches -> {
            if (calls.incrementAndGet() == 1) {
                throw new NoClassDefFoundError("a test's");
            }
            return ScriptedGateway.returning("done").respond(branches);
        });
        dispatcher.onLeaderReady(core.applied());

        core.commit(prepared("1", "bank-a"));

        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
        assertThat(core.submitted(Command.ReportFailure.class))
                .singleElement()
                .satisfies(failure -> assertThat(failure.error()).contains("NoClassDefFoundError"));
    }

    @Test
    void successfulRetryCompletesTheTransaction() {
        gateway.scripts.put("http://localhost:1", ScriptedGateway.returning("retry"));
        dispatcher.onLeaderReady(core.applied());
        core.commit(prepared("1", "bank-a"));
        await().atMost(TIMEOUT)
                .until(() -> !core.submitted(Command.ReportFailure.class).isEmpty());

        gateway.scripts.clear();

        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
    }

    @Test
    void closeCancelsCallsAndStopsSending() {
        gateway.scripts.put("http://localhost:1", ScriptedGateway.hang());
        dispatcher.onLeaderReady(core.applied());
        core.commit(prepared("1", "bank-a"));
        await().atMost(TIMEOUT).until(() -> gateway.sent.size() == 1);

        dispatcher.close();

        await().atMost(TIMEOUT).until(() -> gateway.interrupted.size() == 1);
        dispatcher.onLeaderReady(core.applied());
        // Longer than the maximum wait of a loop that is still running.
        await().during(Duration.ofMillis(1_500)).atMost(TIMEOUT).until(() -> gateway.sent.size() == 1);
        assertThat(core.submitted(Command.ReportFailure.class)).isEmpty();
        assertThat(plans).hasValue(1);
    }

    @Test
    void reloadsFromTheStateAfterAQueueOverflow() {
        CountDownLatch reports = new CountDownLatch(1);
        CountDownLatch full = new CountDownLatch(1);
        Proposer slow = command -> {
            reports.countDown();
            awaitUnbroken(full);
            return core.submit(command);
        };
        try (Dispatcher busy = new Dispatcher(
                this::plan, gateway, slow, () -> false, watch, new DelayedDeliveries(), clock, TIMEOUT)) {
            core.commit(prepared("1", "bank-a"));
            busy.onLeaderReady(core.applied());
            busy.start();
            awaitUnbroken(reports);

            List<Effect> nothing = List.of(new Effect.Forgotten(core.id()));
            for (int i = 0; i <= Dispatcher.MAX_EVENTS; i++) {
                busy.onApplied(nothing, core.applied());
            }
            core.commit(prepared("1", "bank-b"));
            busy.onApplied(nothing, core.applied());
            full.countDown();

            await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
        }
    }

    private static void awaitUnbroken(CountDownLatch latch) {
        try {
            assertThat(latch.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException broken) {
            throw new AssertionError(broken);
        }
    }

    /** A separate entry for each result would make up most of the log's load. */
    @Test
    void batchesAcknowledgementsThatNoCallerAwaits() {
        Queue<String> ways = new ConcurrentLinkedQueue<>();
        Proposer proposer = new Proposer() {
            @Override
            public CompletableFuture<Reply> submit(Command command) {
                ways.add("at once");
                return core.submit(command);
            }

            @Override
            public CompletableFuture<Reply> submitWithLinger(Command command) {
                ways.add("with others");
                return core.submit(command);
            }
        };
        try (Dispatcher telling = new Dispatcher(
                this::plan, gateway, proposer, awaited::get, watch, new DelayedDeliveries(), clock, TIMEOUT)) {
            core.listen(telling);
            telling.start();
            telling.onLeaderReady(core.applied());
            core.commit(prepared("1", "bank-a"));
            await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());

            awaited.set(true);
            core.commit(prepared("1", "bank-a"));
            await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
        }
        assertThat(ways).containsExactly("with others", "at once");
    }

    /** Commits and returns the reply that a caller awaiting completion receives. */
    private Reply watched(TransactionId id, BranchSpec... branches) {
        return watch.watch(id, () -> new PendingCall<>() {
                    @Override
                    public Reply awaitFirstEntry() {
                        return core.apply(new Command.DecideCommit(id, List.of(branches)));
                    }

                    @Override
                    public Reply await() {
                        return awaitFirstEntry();
                    }
                })
                .await();
    }

    @Test
    void callerAwaitingCompletionDoesNotWaitForALogEntry() {
        core.available = false;
        dispatcher.onLeaderReady(core.applied());
        TransactionId id = core.id();

        Reply reported = watched(id, prepared("1", "bank-a"), prepared("2", "bank-b"));

        assertThat(reported)
                .isInstanceOfSatisfying(
                        Reply.Accepted.class,
                        accepted -> assertThat(accepted.transaction()).isInstanceOf(Committed.class));
        assertThat(core.applied().table().find(id)).isInstanceOf(Committing.class);
        assertThat(watch.isWatched(id)).isFalse();
    }

    /** Completion needs every participant: neither one participant's success nor a hazard is enough. */
    @Test
    void commitIsNotReportedCompleteWhileABranchIsUnfinished() {
        gateway.scripts.put("http://localhost:2", ScriptedGateway.returning("hazard"));
        dispatcher.onLeaderReady(core.applied());

        Reply reported = watched(core.id(), prepared("1", "bank-b"), prepared("2", "bank-a"));

        assertThat(reported)
                .isInstanceOfSatisfying(
                        Reply.Accepted.class,
                        accepted -> assertThat(accepted.transaction()).isInstanceOf(Committing.class));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void logsALostBranchAsAnErrorWithTheNextStep(CapturedOutput output) {
        gateway.scripts.put("http://localhost:2", ScriptedGateway.returning("hazard"));
        dispatcher.onLeaderReady(core.applied());

        watched(core.id(), prepared("1", "bank-b"), prepared("2", "bank-a"));

        await().untilAsserted(() -> assertThat(output).containsPattern("ERROR.*A branch is lost.*'resolve'"));
    }

    @Test
    void reportsAParticipantWithoutInstancesWithoutCallingIt() {
        dispatcher.onLeaderReady(core.applied());

        core.commit(prepared("1", "bank-x"));

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(core.submitted(Command.ReportFailure.class))
                        .singleElement()
                        .satisfies(failure -> assertThat(failure.error()).contains("no instance")));
        assertThat(gateway.sent).isEmpty();
    }

    @Test
    void redeliversIfTheLogDidNotAcceptTheResult() {
        core.available = false;
        dispatcher.onLeaderReady(core.applied());
        core.commit(prepared("1", "bank-a"));
        await().atMost(TIMEOUT)
                .until(() -> !core.submitted(Command.Acknowledge.class).isEmpty());

        core.available = true;

        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
    }

    /** Otherwise the participant would never be probed again. */
    @Test
    void nextTermRepeatsAnUnfinishedProbe() {
        CallTarget bank = new CallTarget(new ParticipantName("bank-a"), null);
        for (int i = 0; i < CircuitSettings.DEFAULT.minimumCalls(); i++) {
            circuitBreakers.recordFailure(bank);
        }
        circuitBreakers.allowProbe(bank);
        gateway.scripts.put("http://localhost:1", ScriptedGateway.hang());
        core.commit(prepared("1", "bank-a"));
        dispatcher.onLeaderReady(core.applied());
        await().atMost(TIMEOUT).until(() -> gateway.sent.size() == 1);

        dispatcher.onNotLeader();
        await().atMost(TIMEOUT).until(() -> gateway.interrupted.size() == 1);
        gateway.scripts.clear();
        dispatcher.onLeaderReady(core.applied());

        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
    }

    @Test
    void aNodeThatNeverLedHasNoTermToEnd() {
        dispatcher.onNotLeader();
        dispatcher.onLeaderReady(core.applied());
        dispatcher.onNotLeader();
        dispatcher.onNotLeader();
        dispatcher.onLeaderReady(core.applied());

        core.commit(prepared("1", "bank-a"));

        await().atMost(TIMEOUT).until(() -> outstandingIn(core.applied()).isEmpty());
        assertThat(gateway.sent).hasSize(1);
    }
}
