package dev.concordat.coordinator.deadlock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.LockWait;
import dev.concordat.coordinator.transaction.LockWait.Vertex;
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
import java.util.Map;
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

    private List<Cycle> cycles() {
        return graph.deadlocks(reported -> locks, edge -> ending.contains(edge.waiter()), now);
    }

    private static WaitEdge edge(long waiter, long holder) {
        return new WaitEdge(
                Vertex.of(id(waiter)), Vertex.of(id(holder)), () -> "t", null, false, new ObservedInterval(0, 0));
    }

    private List<TransactionId> victims() {
        return cycles().stream().map(cycle -> cycle.victim().waiter()).toList();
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
        assertThat(Victim.youngest(cycles().getFirst()).describe())
                .isEqualTo(
                        "%s waits for %s on account in bank-c; %s waits for %s on account in bank-a; %s waits for %s on account in bank-b",
                        C, A, A, B, B, C);
        assertThat(graph.blockingBranches().getOrDefault(C.value(), Map.of()).values())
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
        locks = List.of(new LockWait(7, Vertex.of(A), new LockName("limit"), Vertex.of(B)));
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
                edges.add(edge(random.nextInt(8), random.nextInt(8)));
            }
            for (Cycle cycle : new CycleSearch(edges).cycles()) {
                TransactionId victim = cycle.victim().waiter();
                assertThat(reachesItself(victim, edges)).as("seed %d", seed).isTrue();
                edges.removeIf(edge -> edge.waiter().equals(victim));
            }
            assertThat(edges).as("seed %d", seed).noneMatch(edge -> reachesItself(edge.waiter(), edges));
        }
    }

    @Test
    void searchOfManyCyclesBehindALongChainTakesLinearSteps() {
        int n = 2_000;
        List<WaitEdge> edges = new ArrayList<>();
        for (long i = 0; i < n; i++) {
            edges.addAll(List.of(edge(i, i + 1), edge(n, n + 1 + i), edge(n + 1 + i, n)));
        }

        CycleSearch search = new CycleSearch(edges);

        assertThat(search.cycles()).hasSize(n);
        assertThat(search.steps()).isLessThan(4L * edges.size());
    }

    @Test
    void searchOfLongOverlappingCyclesStopsEarlyWithSomeOfThem() {
        int n = 2_000;
        List<WaitEdge> edges = new ArrayList<>();
        for (long i = 0; i < n; i++) {
            edges.addAll(List.of(edge(i, i + 1), edge(n, n + 1 + i), edge(n + 1 + i, 0)));
        }

        CycleSearch search = new CycleSearch(edges);

        assertThat(search.cycles()).isNotEmpty();
        assertThat(search.steps()).isLessThan(20L * edges.size());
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
