package dev.concordat.coordinator.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.HeartbeatReport.ReportedTransaction;
import dev.concordat.protocol.internal.HeartbeatTerms;
import dev.concordat.protocol.internal.Origin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SilenceRuleTest {

    private static final long START = 1_750_000_000_000L;
    private static final TransactionId ID = id(0);
    private static final Origin ORIGIN = new Origin("orders", "Checkout.pay");

    private final SilenceRule rule = new SilenceRule();
    private final List<Command.DecideAbort> aborts = new ArrayList<>();
    private final List<Command.CancelTurn> cancels = new ArrayList<>();
    private CoordinatorState state = CoordinatorState.empty();
    private long term = 1;
    private long now;

    private static TransactionId id(int number) {
        return TransactionId.of(START + number, new byte[TransactionId.RANDOM_BYTES]);
    }

    private static List<ReportedTransaction> entry(TransactionId id, int seconds) {
        return List.of(ReportedTransaction.of(id.value(), new HeartbeatTerms(Duration.ofSeconds(seconds), 1), ORIGIN));
    }

    private void hold() {
        rule.onReport(new HeartbeatReport(List.of(), entry(ID, 5)), "stock", now);
    }

    private void beat(int seconds) {
        rule.onReport(new HeartbeatReport(entry(ID, seconds), List.of()), "orders", now);
    }

    /** Checks every half second, each time after the reports. */
    private void runFor(int millis, Runnable reports) {
        for (int elapsed = 0; elapsed < millis; elapsed += 500) {
            now += Duration.ofMillis(500).toNanos();
            rule.onRelay("n1", now);
            reports.run();
            for (Command.OfTransaction due : rule.check(term, List.of("n1"), state, now)) {
                if (due instanceof Command.DecideAbort abort) {
                    aborts.add(abort);
                } else {
                    cancels.add((Command.CancelTurn) due);
                    apply(due);
                }
            }
        }
    }

    private void begin(boolean saga) {
        apply(new Command.Begin(ID, null, Duration.ofMinutes(5), "orders", saga, null));
    }

    private void apply(Command command) {
        state = Protocol.apply(state, command, new LogTime(START)).state();
    }

    private void resume(int turn) {
        apply(new Command.Suspend(ID, turn - 1, turn == 1 ? null : "a", List.of(), "orders"));
        apply(new Command.Resume(
                ID, turn, "a", Duration.ofMinutes(5), "orders", new HeartbeatTerms(Duration.ofSeconds(5), 1)));
    }

    @Test
    void abortsOnceTheTimeoutHasPassedSinceTheFirstReport() {
        runFor(5_000, this::hold);
        assertThat(aborts).isEmpty();

        runFor(500, this::hold);

        assertThat(aborts).singleElement().satisfies(abort -> {
            assertThat(abort.reason()).isEqualTo(AbortReason.DEADLINE_PASSED);
            assertThat(abort.text())
                    .isEqualTo(
                            "initiator-silent: its initiator sent no heartbeat for 5 s (concordat.heartbeat-timeout)");
            assertThat(abort.origin()).isEqualTo(ORIGIN);
        });
    }

    @Test
    void transactionThatHoldsNothingIsNotAbortedWhenItsHeartbeatsEnd() {
        runFor(2_000, () -> beat(3));
        runFor(60_000, () -> {});

        assertThat(aborts).isEmpty();
    }

    @Test
    void holderCannotShortenTheInitiatorsTimeout() {
        beat(20);
        runFor(20_000, this::hold);
        assertThat(aborts).isEmpty();

        runFor(500, this::hold);
        assertThat(aborts).hasSize(1);
    }

    @Test
    void pauseOfTheLeaderRestartsTheCount() {
        runFor(5_000, this::hold);
        now += SilenceRule.MAX_CHECK_GAP.toNanos();
        runFor(5_000, this::hold);

        assertThat(aborts).isEmpty();
    }

    @Test
    void newTermRestartsTheCount() {
        runFor(5_000, this::hold);
        term++;
        runFor(5_000, this::hold);

        assertThat(aborts).isEmpty();
    }

    @Test
    void ownedTransactionIsAbortedOnlyIfItsOwnerHasDeclaredHeartbeats() {
        begin(false);
        runFor(20_000, this::hold);
        assertThat(aborts).isEmpty();

        beat(5);
        runFor(5_500, () -> {});

        assertThat(aborts).extracting(Command.DecideAbort::owner).containsExactly("orders");
    }

    @Test
    void turnThatHasDeclaredHeartbeatsIsCancelledByALeaderThatNeverReceivedOne() {
        begin(true);
        resume(1);
        runFor(20_000, () -> beat(60));
        rule.onNotLeader();
        term++;
        runFor(5_000, () -> {});
        assertThat(cancels).isEmpty();

        runFor(20_000, () -> {});

        assertThat(cancels).map(Command.CancelTurn::turn).containsExactly(1);
        assertThat(aborts).isEmpty();
    }

    @Test
    void eachTurnHasItsOwnCount() {
        begin(true);
        for (int turn = 1; turn <= 3; turn++) {
            resume(turn);
            runFor(4_000, () -> {});
        }
        apply(new Command.Suspend(ID, 3, "a", List.of(), "orders"));
        runFor(20_000, () -> {});

        assertThat(cancels).isEmpty();
    }

    @Test
    void turnWithoutDeclaredHeartbeatsIsNeverEnded() {
        begin(true);
        beat(5);
        runFor(20_000, this::hold);

        assertThat(aborts).isEmpty();
        assertThat(cancels).isEmpty();
    }

    @Test
    void fullLeaderKeepsCountingHeartbeatsAndWatchesNoFurtherTransaction() {
        beat(5);
        List<ReportedTransaction> others = IntStream.range(1, SilenceRule.CAPACITY + 10)
                .mapToObj(number -> entry(id(number), 3).getFirst())
                .toList();

        runFor(3_500, () -> {
            rule.onReport(new HeartbeatReport(List.of(), others), "stock", now);
            beat(5);
        });

        assertThat(aborts)
                .hasSize(SilenceRule.CAPACITY - 1)
                .noneMatch(abort -> abort.id().equals(ID));
    }
}
