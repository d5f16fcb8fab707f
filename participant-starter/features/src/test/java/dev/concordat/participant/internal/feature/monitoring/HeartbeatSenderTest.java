package dev.concordat.participant.internal.feature.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.HeartbeatClient;
import dev.concordat.participant.internal.recovery.lifecycle.LocalDatabases;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeHeartbeat;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.HeartbeatReport.ReportedAborts;
import dev.concordat.protocol.internal.HeartbeatReport.ReportedTransaction;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeartbeatSenderTest {

    private static final ParticipantName ORDERS = new ParticipantName("orders");
    private static final HeartbeatTerms TERMS = new HeartbeatTerms(Duration.ofSeconds(5), 3);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final AtomicLong nanos = new AtomicLong();
    private final List<HeartbeatReport> sent = new ArrayList<>();
    private final List<String> abortedAtCoordinators = new ArrayList<>();
    private final List<BranchScope> held = new ArrayList<>();
    private final List<BranchScope> waiting = new ArrayList<>();
    private final List<TransactionId> rolledBack = new ArrayList<>();
    private final HeartbeatSender sender;
    private int count;

    HeartbeatSenderTest() {
        HeartbeatClient heartbeats = mock();
        doAnswer(call -> {
                    call.<Consumer<ReportedAborts>>getArgument(1)
                            .accept(new ReportedAborts(abortedAtCoordinators, List.of()));
                    return sent.add(call.getArgument(0));
                })
                .when(heartbeats)
                .broadcast(any(), any());
        CoordinatorClient client = mock();
        when(client.heartbeats()).thenReturn(heartbeats);
        sender = new HeartbeatSender(TestDefaults.clusters(client));
        sender.setDatabases(new LocalDatabases() {
            @Override
            public Stream<BranchScope> heldScopes() {
                return held.stream();
            }

            @Override
            public Stream<BranchScope> waitingScopes() {
                return waiting.stream();
            }

            @Override
            public void abortHeld(TransactionId transaction, String reason) {
                rolledBack.add(transaction);
            }
        });
    }

    private BranchScope scope(BranchRegistry registry) {
        return TestDefaults.scope(
                TransactionId.of(++count, new byte[TransactionId.RANDOM_BYTES]), registry, TIMEOUT, nanos::get);
    }

    private BranchScope begin() {
        BranchScope scope = scope(BranchRegistry.ofInitiator(ORDERS, false));
        scope.extend(new ScopeHeartbeat(TERMS));
        sender.add(scope);
        return scope;
    }

    private BranchScope beginAndCall() {
        BranchScope scope = begin();
        assertThat(ScopeHeartbeat.announce(scope)).contains(TERMS);
        return scope;
    }

    private BranchScope hold(boolean withTerms) {
        BranchScope scope = scope(BranchRegistry.ofCall(new BranchId("1"), ORDERS));
        if (withTerms) {
            scope.extend(new ScopeHeartbeat(TERMS));
        }
        held.add(scope);
        return scope;
    }

    private void runAt(Duration age) {
        sent.clear();
        nanos.set(age.toNanos());
        sender.sendHeartbeats();
        sender.reportHeld();
    }

    @Test
    void transactionUnderASecondCausesNoRequest() {
        beginAndCall();
        hold(true);

        runAt(HeartbeatReport.MIN_AGE.minusNanos(1));

        assertThat(sent).isEmpty();
    }

    @Test
    void transactionThatNoOtherProcessKnowsSendsNothingAndCommitsInOnePhase() {
        BranchScope scope = begin();
        held.add(scope);
        BranchId branch = scope.branches().local().open();

        runAt(Duration.ofSeconds(10));

        assertThat(sent).isEmpty();
        assertThat(scope.branches().trySealForOnePhase(branch)).isTrue();
    }

    @Test
    void transactionThatCanBeAbortedForSilenceCannotCommitInOnePhase() {
        BranchScope scope = beginAndCall();

        assertThat(scope.branches().trySealForOnePhase(scope.branches().local().open()))
                .isFalse();
    }

    @Test
    void everyTransactionIsReportedHoweverManyThereAre() {
        IntStream.range(0, 2 * HeartbeatReport.MAX_RUNNING + 1).forEach(number -> beginAndCall());
        IntStream.range(0, HeartbeatReport.MAX_HELD + 1).forEach(number -> hold(true));

        runAt(HeartbeatReport.MIN_AGE);

        assertThat(sent).extracting(report -> report.running().size()).containsExactly(1_000, 1_000, 1, 0, 0);
        assertThat(sent).extracting(report -> report.held().size()).containsExactly(0, 0, 0, 100, 1);
        assertThat(sent).flatExtracting(HeartbeatReport::running).doesNotHaveDuplicates();
    }

    @Test
    void holderReportsOnlyTransactionsWithTermsAndRollsBackTheAbortedOnes() {
        hold(false);
        BranchScope healthy = hold(true);
        BranchScope silent = hold(true);
        abortedAtCoordinators.add(silent.transaction().value());

        runAt(HeartbeatReport.MIN_AGE);

        assertThat(sent)
                .flatExtracting(HeartbeatReport::held)
                .extracting(ReportedTransaction::transaction)
                .containsExactly(
                        healthy.transaction().value(), silent.transaction().value());
        assertThat(rolledBack).containsExactly(silent.transaction());
    }

    @Test
    void callThatWaitsForAPlaceIsReportedAndAbortedToo() {
        BranchScope call = scope(BranchRegistry.ofCall(new BranchId("1"), ORDERS));
        call.extend(new ScopeHeartbeat(TERMS));
        waiting.add(call);
        abortedAtCoordinators.add(call.transaction().value());

        runAt(HeartbeatReport.MIN_AGE);

        assertThat(rolledBack).containsExactly(call.transaction());
    }

    @Test
    void heartbeatsEndWithTheMethodOrElseWithTheConfirmationOfItsAbort() {
        BranchScope ended = beginAndCall();
        BranchScope aborting = beginAndCall();
        Runnable confirmation = ScopeHeartbeat.continueUntilConfirmed(aborting);
        sender.onEnd(ended);
        sender.onEnd(aborting);

        runAt(HeartbeatReport.MIN_AGE);
        assertThat(sent)
                .flatExtracting(HeartbeatReport::running)
                .extracting(ReportedTransaction::transaction)
                .containsExactly(aborting.transaction().value());

        confirmation.run();
        runAt(HeartbeatReport.MIN_AGE);
        assertThat(sent).isEmpty();
    }

    @Test
    void heartbeatsEndAtTheDeadline() {
        beginAndCall();

        runAt(TIMEOUT);

        assertThat(sent).isEmpty();
    }
}
