package dev.concordat.coordinator.deadline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.runtime.Proposer;
import dev.concordat.coordinator.runtime.UnavailableException;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeadlineWatchTest {

    private static final long START = 1_800_000_000_000L;
    private static final TransactionId ID = TransactionId.of(START, new byte[TransactionId.RANDOM_BYTES]);

    private final List<Command> submitted = new ArrayList<>();
    private final List<CompletableFuture<Reply>> responses = new ArrayList<>();
    private long now = START;
    private final Proposer proposer = command -> {
        submitted.add(command);
        CompletableFuture<Reply> response = new CompletableFuture<>();
        responses.add(response);
        return response;
    };
    private final DeadlineWatch watch = new DeadlineWatch(
            proposer, () -> Instant.ofEpochMilli(now), () -> now * 1_000_000, DeadlineSettings.DEFAULT);
    private CoordinatorState state = CoordinatorState.empty();

    @BeforeEach
    void beginTransaction() {
        state = Protocol.apply(state, new Command.Begin(ID, null, Duration.ofSeconds(1), null), new LogTime(START))
                .state();
    }

    @Test
    void doesNotRepeatAnExpiryProposalThatIsInFlight() {
        watch.onLeaderReady(state);
        watch.check();
        assertThat(submitted).isEmpty();

        now += 1_001;
        watch.check();
        watch.check();

        assertThat(submitted).containsExactly(new Command.AbortIfExpired(ID));
    }

    @Test
    void retriesAProposalWhoseSubmissionRanOutOfMemory() {
        AtomicInteger attempts = new AtomicInteger();
        DeadlineWatch failing = new DeadlineWatch(
                command -> {
                    if (attempts.incrementAndGet() == 1) {
                        throw new OutOfMemoryError("a test's");
                    }
                    return proposer.submit(command);
                },
                () -> Instant.ofEpochMilli(now),
                () -> now * 1_000_000,
                DeadlineSettings.DEFAULT);
        failing.onLeaderReady(state);
        now += 1_001;

        assertThatThrownBy(failing::check).isInstanceOf(OutOfMemoryError.class);
        failing.check();

        assertThat(submitted).containsExactly(new Command.AbortIfExpired(ID));
    }

    @Test
    void tickerSurvivesAnErrorInItsAction() {
        AtomicInteger checks = new AtomicInteger();
        try (Loop ticker = Loop.every(Duration.ofMillis(1), "deadline", () -> {
            if (checks.incrementAndGet() == 1) {
                throw new NoClassDefFoundError("a test's");
            }
        })) {
            await().atMost(Duration.ofSeconds(20)).until(() -> checks.get() > 2);

            assertThat(ticker).isNotNull();
        }
    }

    @Test
    void retriesAFailedProposal() {
        watch.onLeaderReady(state);
        now += 1_001;
        watch.check();

        responses.getFirst().completeExceptionally(new UnavailableException("no leader", null));
        watch.check();

        assertThat(submitted).hasSize(2);
    }

    @Test
    void aFollowerProposesNothing() {
        watch.onLeaderReady(state);
        watch.onNotLeader();
        now += 60_000;

        watch.check();

        assertThat(submitted).isEmpty();
    }

    @Test
    void anIdleLogIsAdvancedWithOneEntryAtATime() {
        watch.onLeaderReady(CoordinatorState.empty());
        now += 1_999;
        watch.check();
        assertThat(submitted).isEmpty();

        now += 1;
        watch.check();
        watch.check();
        assertThat(submitted).containsExactly(new Command.AdvanceTime());

        responses.getFirst().complete(new Reply.NoResult());
        watch.onApplied(List.of(), CoordinatorState.empty());
        watch.check();
        assertThat(submitted).hasSize(1);
    }
}
