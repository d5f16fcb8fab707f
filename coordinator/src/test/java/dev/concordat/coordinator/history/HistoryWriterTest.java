package dev.concordat.coordinator.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Finished;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that every finished transaction is written once, despite leader changes, failures and late writers. */
@Tag("slow")
class HistoryWriterTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final HistoryQueue historyQueue = new HistoryQueue(50, null);
    private final ManualClockLog log = new ManualClockLog(historyQueue);
    private final InMemoryHistoryStore history = new InMemoryHistoryStore();
    private final HistoryWriter historyWriter = feeder(historyQueue);

    private HistoryWriter feeder(HistoryQueue of) {
        return new HistoryWriter(of, history);
    }

    private static void drain(HistoryWriter historyWriter) {
        while (historyWriter.step()) {
            // Until no urgent work is left.
        }
        historyWriter.step();
    }

    @Test
    void leaderWritesFinishedTransactionsInBatches() {
        log.advance(SECOND);
        log.lead();
        drain(historyWriter);
        int before = history.statements;
        for (int i = 0; i < 40; i++) {
            log.commit("bank-a");
        }
        drain(historyWriter);
        assertThat(history.rows).hasSize(40);
        assertThat(history.statements - before).isEqualTo(1);
    }

    @Test
    void newLeaderMissesNothingAfterARewindOfLogTime() {
        log.raiseLevel(9);
        log.lead();
        log.advance(Duration.ofDays(1));
        drain(historyWriter);
        log.advance(Duration.ofDays(-1));
        log.apply(
                new Command.RewindTime(new LogTime(ManualClockLog.START.toEpochMilli()), SECOND, SECOND, "ann", null));
        drain(historyWriter);
        assertThat(history.writtenUntil()).isEqualTo(log.state().now());
        assertThat(history.actions.values()).extracting(OperatorAction::action).containsExactly("rewind-time");

        log.stopLeading();
        TransactionId missed = log.advance(SECOND).commit("bank-a");
        log.advance(SECOND).lead();
        drain(historyWriter);

        assertThat(history.statusOf(missed)).isEqualTo("committed");
    }

    @Test
    void aNodeThatDoesNotLeadWritesNothing() {
        log.commit("bank-a");
        drain(historyWriter);
        log.lead();
        log.stopLeading();
        drain(historyWriter);
        assertThat(history.statements).isZero();
        assertThat(historyWriter.lag()).isZero();
    }

    @Test
    void newLeaderWritesTransactionsItsPredecessorMissed() {
        HistoryQueue second = new HistoryQueue(50, null);
        ManualClockLog both = new ManualClockLog(historyQueue, second);
        both.commit("bank-a");
        both.lead();
        historyWriter.step();
        TransactionId late = both.advance(SECOND).commit("bank-b");
        drain(feeder(second));
        assertThat(history.rows).containsKey(late.value()).hasSize(2);
    }

    @Test
    void recoversFromTheStateAfterAQueueOverflow() {
        log.lead();
        drain(historyWriter);
        for (int i = 0; i < 200; i++) {
            log.advance(Duration.ofMillis(1)).commit("bank-a");
        }
        assertThat(historyWriter.lag()).isEqualTo(Duration.ofMillis(199));
        drain(historyWriter);
        assertThat(history.rows).hasSize(200);
        assertThat(historyWriter.lag()).isZero();
    }

    @Test
    void releasesAnOldStateThatIsNoLongerUseful() {
        log.commit("bank-a");
        log.lead();
        history.fails = () -> true;
        for (int i = 0; i < 51; i++) {
            assertThat(historyWriter.lag()).isEqualTo(Duration.ofHours(i));
            log.advance(Duration.ofHours(1)).commit("bank-a");
            assertThatThrownBy(historyWriter::step).isInstanceOf(IllegalStateException.class);
        }
        assertThat(historyWriter.lag()).isZero();
        history.fails = () -> false;
        drain(historyWriter);
        assertThat(history.rows).hasSize(51);
    }

    @Test
    void nextLeaderWritesPendingOperatorActions() {
        HistoryQueue second = new HistoryQueue(50, null);
        ManualClockLog both = new ManualClockLog(historyQueue, second);
        both.lead();
        drain(historyWriter);
        TransactionId stuck = both.abort(Vote.PREPARED, "bank-a");
        both.apply(new Command.Retry(stuck, "ann"));
        both.apply(new Command.RecordAction("ann", "hand-over", "n2", "maintenance"));
        assertThat(history.actions).isEmpty();
        drain(feeder(second));
        assertThat(history.actions.values())
                .extracting(OperatorAction::action)
                .containsExactlyInAnyOrder("retry", "hand-over");
        drain(historyWriter);
        // Once the transaction finishes, its timeline includes the retry too.
        both.advance(SECOND).acknowledge(stuck);
        OperatorActions.of(both.finished(stuck))
                .forEach(reported -> history.record(List.of(OperatorAction.of(reported))));
        assertThat(history.actions).hasSize(2);
    }

    @Test
    void linksAnOperatorsDecisionToItsTransaction() {
        log.lead();
        String id = log.newId().value();
        log.apply(new Command.RecordAction("ann", "abort", id, "its owner is gone"));
        log.apply(new Command.RecordAction("ann", "remove-member", "n2", null));
        drain(historyWriter);
        assertThat(history.actions.values())
                .extracting(OperatorAction::transaction, OperatorAction::subject)
                .containsExactlyInAnyOrder(tuple(id, null), tuple(null, "n2"));
    }

    @Test
    void writesASummaryAfterALongDelayButNeverOverAFullRecord() {
        log.raiseLevel(3);
        TransactionId id = log.commit("bank-a");
        Finished whole = log.finished(id);
        log.advance(Duration.ofMinutes(31)).commit("bank-a");
        Finished summary = log.finished(id);
        assertThat(summary.timeline().isSummary()).isTrue();
        log.lead();
        drain(historyWriter);
        assertThat(history.rows).hasSize(2);
        assertThat(history.isSummary(id)).isTrue();
        history.write(List.of(whole), LogTime.ZERO);
        assertThat(history.isSummary(id)).isFalse();
        history.write(List.of(summary), LogTime.ZERO);
        assertThat(history.isSummary(id)).isFalse();
    }

    @Test
    void aNewClusterHasNoGap() {
        log.lead();
        log.commit("bank-a");
        drain(historyWriter);
        log.lead();
        drain(historyWriter);
        assertThat(history.gaps).isEmpty();
        assertThat(history.rows).hasSize(1);
    }

    @Test
    void timeBeforeTheHistoryBeganIsAGap() {
        log.commit("bank-a");
        log.lead();
        drain(historyWriter);
        assertThat(history.gaps)
                .containsExactly(new GapView(Instant.EPOCH, ManualClockLog.START.minus(Duration.ofHours(1))));
    }

    @Test
    void transactionsForgottenBeforeBeingWrittenLeaveAGap() {
        log.lead();
        drain(historyWriter);
        history.gaps.clear();
        history.fails = () -> true;
        for (int i = 0; i < 200; i++) {
            log.advance(Duration.ofMinutes(1)).commit("bank-a");
            assertThatThrownBy(historyWriter::step).isInstanceOf(IllegalStateException.class);
        }
        history.fails = () -> false;
        drain(historyWriter);
        assertThat(history.gaps).hasSize(1);
        GapView gap = history.gaps.getFirst();
        assertThat(gap.to()).isEqualTo(ManualClockLog.START.plus(Duration.ofMinutes(140)));
        // The gap covers every missing transaction, and all later ones are present.
        assertThat(history.rows).hasSizeBetween(60, 199);
        assertThat(history.rows.values())
                .filteredOn(historyRow -> historyRow.view().createdAt().isAfter(gap.to()))
                .hasSize(60);
        assertThat(gap.from()).isBefore(ManualClockLog.START.plus(Duration.ofMinutes(50)));
    }

    @Test
    void clusterPausedForAWeekendHasNoGap() {
        log.lead();
        log.commit("bank-a");
        drain(historyWriter);
        history.gaps.clear();
        log.stopLeading();
        log.lead();
        log.advance(Duration.ofDays(3)).commit("bank-a");
        drain(historyWriter);
        assertThat(history.gaps).isEmpty();
        assertThat(history.rows).hasSize(2);
    }

    @Test
    void anIdleClusterKeepsItsPosition() {
        log.lead();
        drain(historyWriter);
        history.gaps.clear();
        for (int i = 0; i < 180; i++) {
            log.advance(Duration.ofMinutes(1));
            drain(historyWriter);
        }
        log.stopLeading();
        log.lead();
        drain(historyWriter);
        assertThat(history.gaps).isEmpty();
    }

    @Test
    void writesAnUnacknowledgedAbortBeforeItIsForgotten() {
        log.lead();
        drain(historyWriter);
        TransactionId silent = log.abort(Vote.PREPARED, "bank-a");
        TransactionId slow = log.abort(Vote.PREPARED, "bank-a");
        log.advance(Duration.ofMinutes(3));
        drain(historyWriter);
        assertThat(history.statusOf(silent)).isEqualTo("aborting");
        log.acknowledge(slow);
        log.advance(Duration.ofHours(3));
        drain(historyWriter);
        assertThat(log.state().table().find(silent)).isNull();
        assertThat(history.statusOf(silent)).isEqualTo("aborting");
        assertThat(history.statusOf(slow)).isEqualTo("aborted");
    }

    @Test
    void lateWriteOfADeposedLeaderRevertsNothing() {
        HistoryQueue second = new HistoryQueue(50, null);
        ManualClockLog both = new ManualClockLog(historyQueue, second);
        both.lead();
        historyWriter.step();
        TransactionId id = both.abort(Vote.PREPARED, "bank-a");
        both.advance(Duration.ofMinutes(3));
        var early = both.state().table().find(id);
        both.acknowledge(id);
        HistoryWriter successor = feeder(second);
        drain(successor);
        LogTime position = history.writtenUntil();
        history.write(List.of((dev.concordat.coordinator.transaction.Decided) early), new LogTime(1));
        assertThat(history.statusOf(id)).isEqualTo("aborted");
        assertThat(history.writtenUntil()).isEqualTo(position);
    }

    /**
     * Any statement may fail before or after it takes effect, leaders change, queues overflow, and two feeders run
     * concurrently.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void losesNoTransactionUnderRandomFailures(long seed) {
        Random random = new Random(seed);
        HistoryQueue other = new HistoryQueue(10, null);
        ManualClockLog both = new ManualClockLog(historyQueue, other);
        List<HistoryWriter> feeders = List.of(historyWriter, feeder(other));
        history.fails = () -> random.nextInt(4) == 0;
        both.lead();
        Set<String> ended = new TreeSet<>();
        Set<TransactionId> open = new HashSet<>();
        for (int i = 0; i < 1_500; i++) {
            switch (random.nextInt(12)) {
                case 0 -> both.advance(Duration.ofMillis(random.nextInt(2_000)));
                case 1 -> open.add(both.abort(Vote.PREPARED, "bank-a"));
                case 2 ->
                    open.stream().findAny().ifPresent(id -> {
                        both.acknowledge(id);
                        open.remove(id);
                        ended.add(id.value());
                    });
                case 3 -> both.lead();
                case 4, 5, 6 -> attempt(feeders.get(random.nextInt(2)));
                default -> ended.add(both.commit("bank-a").value());
            }
        }
        history.fails = () -> false;
        feeders.forEach(HistoryWriterTest::drain);
        assertThat(history.rows.values().stream()
                        .filter(historyRow -> !historyRow.status().equals("aborting")))
                .as("seed " + seed)
                .extracting(HistoryRow::id)
                .containsExactlyElementsOf(ended);
        assertThat(history.gaps).hasSizeLessThanOrEqualTo(1);
    }

    private static void attempt(HistoryWriter historyWriter) {
        try {
            historyWriter.step();
        } catch (IllegalStateException away) {
            assertThat(away).hasMessage("the database is away");
        }
    }
}
