package dev.concordat.coordinator.deadlock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.LockWait;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.WaitsRequest;
import dev.concordat.protocol.WaitsRequest.Hold;
import dev.concordat.protocol.WaitsRequest.Wait;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class WaitGraphTest {

    private static final TransactionId A = id(1);
    private static final TransactionId B = id(2);
    private static final TransactionId C = id(3);
    private static final TransactionId D = id(4);

    private final WaitGraph graph = new WaitGraph("epoch");
    private final Set<TransactionId> ending = new HashSet<>();
    private List<LockWait> locks = List.of();
    private long now;

    private static TransactionId id(long millis) {
        return TransactionId.of(millis, new byte[TransactionId.RANDOM_BYTES]);
    }

    private static Wait waits(TransactionId waiter, TransactionId holder) {
        return new Wait(
                waiter.value(),
                "2",
                "w" + waiter,
                new WaitsRequest.Holder(holder.value(), "1", "bank", null, null),
                null,
                "account");
    }

    private void report(String participant, Wait... waits) {
        graph.add(new WaitsRequest(participant, "source", List.of(waits), List.of(), null), now);
    }

    private List<TransactionId> victims() {
        return graph.deadlocks(locks, ending::contains, now).stream()
                .map(cycle -> cycle.victim().waiter())
                .toList();
    }

    private List<TransactionId> victimsOnceConfirmed(Runnable reports) {
        for (int round = 0; round < 2; round++) {
            reports.run();
            var unused = victims();
        }
        reports.run();
        return victims();
    }

    @Test
    void onlyAReceiptOfThisGraphFromAfterTheCycleClosedConfirmsAWait() {
        String early = graph.receipt();
        Consumer<String> repeat = receipt -> {
            graph.add(new WaitsRequest("bank-a", "source", List.of(waits(A, B)), List.of(), receipt), now);
            report("bank-b", waits(B, A));
        };

        for (String receipt : List.of(early, early, early, WaitsRequest.NO_RECEIPT, "other:99", "epoch:x")) {
            repeat.accept(receipt);
            assertThat(victims()).as(receipt).isEmpty();
        }
        repeat.accept(graph.receipt());

        assertThat(victims()).containsExactly(B);
    }

    @Test
    void cycleCountsOnlyWhenEachWaitWasObservedAfterItClosed() {
        report("bank-a", waits(A, B));
        report("bank-a", waits(A, B));
        report("bank-b", waits(B, A));
        report("bank-b", waits(B, A));
        // This report may have been observed before the cycle closed, and then been delayed.
        report("bank-a", waits(A, B));
        assertThat(victims()).isEmpty();

        report("bank-a", waits(A, B));
        assertThat(victims()).containsExactly(B);
    }

    @Test
    void waitThatEndedBeforeTheOtherBeganIsNoCycle() {
        report("bank-a", waits(A, B));
        report("bank-a", waits(A, B));

        assertThat(victimsOnceConfirmed(() -> report("bank-b", waits(B, A)))).isEmpty();
    }

    @Test
    void cycleOfThreeHasOneVictimAndSparesTransactionsQueuedBehindIt() {
        assertThat(victimsOnceConfirmed(() -> {
                    report("bank-a", waits(A, B), waits(D, B));
                    report("bank-b", waits(B, C));
                    report("bank-c", waits(C, A));
                }))
                .containsExactly(C);
        assertThat(graph.deadlocks(locks, ending::contains, now).getFirst().describe())
                .isEqualTo(
                        "%s waits for %s on account in bank-c; %s waits for %s on account in bank-a; %s waits for %s on account in bank-b",
                        C, A, A, B, B, C);
        assertThat(graph.blockingBranches(C))
                .containsExactly(new BranchSpec(new BranchId("1"), new ParticipantName("bank"), null, Vote.PREPARED));

        ending.add(C);
        assertThat(victims()).isEmpty();
    }

    @Test
    void separateCyclesHaveAVictimEach() {
        assertThat(victimsOnceConfirmed(() -> {
                    report("bank-a", waits(A, B), waits(C, D));
                    report("bank-b", waits(B, A), waits(D, C));
                }))
                .containsExactly(B, D);
    }

    @Test
    void reportsExpire() {
        assertThat(victimsOnceConfirmed(() -> report("bank-a", waits(A, B), waits(B, A))))
                .containsExactly(B);

        now += WaitGraph.MAX_AGE.toNanos() + 1;
        assertThat(victims()).isEmpty();
    }

    @Test
    void cycleMayPassThroughATransactionLockAndAnUnpreparedSession() {
        locks = List.of(new LockWait(7, A, new LockName("limit"), B, new LogTime(0)));
        Wait forSession =
                new Wait(B.value(), "2", "w", new WaitsRequest.Holder(null, null, null, "db", 42), null, null);

        assertThat(victimsOnceConfirmed(() -> report("bank-a", forSession)))
                .as("held by an unknown session")
                .isEmpty();
        assertThat(victimsOnceConfirmed(() -> {
                    report("bank-a", forSession);
                    graph.add(
                            new WaitsRequest("shop", "source", List.of(), List.of(new Hold(A.value(), "db", 42)), null),
                            now);
                }))
                .containsExactly(B);
    }

    @Test
    void randomGraphsLoseAllCyclesAndOnlyMembersOfCycles() {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            List<WaitEdge> edges = new ArrayList<>();
            for (int i = random.nextInt(14); i > 0; i--) {
                edges.add(new WaitEdge(id(random.nextInt(8)), id(random.nextInt(8)), "t", false, new Sighting(0, 0)));
            }
            for (Cycle cycle : Cycle.among(edges)) {
                TransactionId victim = cycle.victim().waiter();
                assertThat(reachesItself(victim, edges)).as("seed %d", seed).isTrue();
                edges.removeIf(edge -> edge.waiter().equals(victim));
            }
            assertThat(edges).as("seed %d", seed).noneMatch(edge -> reachesItself(edge.waiter(), edges));
        }
    }

    private static boolean reachesItself(TransactionId start, List<WaitEdge> edges) {
        Set<TransactionId> reached = new HashSet<>();
        for (int step = 0; step < edges.size(); step++) {
            edges.stream()
                    .filter(edge -> edge.waiter().equals(start) || reached.contains(edge.waiter()))
                    .map(WaitEdge::holder)
                    .toList()
                    .forEach(reached::add);
        }
        return reached.contains(start);
    }
}
