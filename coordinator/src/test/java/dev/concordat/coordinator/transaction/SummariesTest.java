package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.TransactionFixtures.acknowledge;
import static dev.concordat.coordinator.transaction.TransactionFixtures.prepared;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.Origin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import javax.management.JMException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests the summaries of finished transactions and their memory cost. StepChecks verifies that a summary gives the same
 * replies as the full transaction.
 */
@Isolated("counts everything that is alive in this JVM")
@Tag("slow")
class SummariesTest {

    private static final List<BranchSpec> BRANCHES = List.of(prepared("1"), prepared("2"));
    private static final long SEED = Long.getLong("seed", System.nanoTime());

    private static CoordinatorState start() {
        return CoordinatorState.empty().withNodes(ClusterNodes.NONE.raisedTo(ClusterNodes.SUMMARIES_LEVEL));
    }

    private static TransactionId id(int number) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        new SplittableRandom(number).nextBytes(random);
        return TransactionId.of(TransactionFixtures.START.millis() + number, random);
    }

    private static CoordinatorState finish(CoordinatorState state, TransactionId id) {
        return finish(state, id, null);
    }

    private static CoordinatorState finish(CoordinatorState state, TransactionId id, @Nullable Origin origin) {
        LogTime now = new LogTime(id.createdAtMillis());
        CoordinatorState after = Protocol.apply(
                        state, new Command.DecideCommit(id, BRANCHES, null, null, null, null, origin), now)
                .state();
        for (BranchSpec branch : BRANCHES) {
            after = Protocol.apply(after, new Command.Acknowledge(id, branch.branch()), now)
                    .state();
        }
        return after;
    }

    @Test
    void packedIdentifierRoundTrips() {
        for (int i = 0; i < 1_000; i++) {
            assertThat(PackedId.of(id(i)).id()).isEqualTo(id(i));
            assertThat(PackedId.of(id(i)).createdAt().millis()).isEqualTo(id(i).createdAtMillis());
        }
        TransactionId last = new TransactionId("7" + "Z".repeat(TransactionId.LENGTH - 1));
        assertThat(PackedId.of(last).id()).isEqualTo(last);
        assertThat(PackedId.of(last)).isGreaterThan(PackedId.of(id(1)));
    }

    @Test
    void theOldestAreSummarizedWhenThereAreTooManyAndCostAtMostAHundredBytes() throws JMException {
        AtomicInteger summarized = new AtomicInteger();

        long all = LiveHeap.of(
                () -> {
                    Summaries summaries = summariesOf(60_000, number -> null);
                    summarized.set(summaries.size());
                    return List.of(summaries);
                },
                100L * (60_000 - RetentionRules.MAX_UNSUMMARIZED - RetentionRules.MAX_SUMMARIZED_PER_COMMAND));

        long each = all / summarized.get();
        assertThat(each).isBetween(20L, 100L);
    }

    @Test
    void namesThatHoldIdsAddFewBytesToASummary() throws JMException {
        AtomicInteger summarized = new AtomicInteger();
        long all = LiveHeap.of(
                () -> {
                    Summaries summaries =
                            summariesOf(60_000, number -> new Origin("orders", "place order " + id(number)));
                    summarized.set(summaries.size());
                    return List.of(summaries);
                },
                45L * (60_000 - RetentionRules.MAX_UNSUMMARIZED - RetentionRules.MAX_SUMMARIZED_PER_COMMAND));

        assertThat(all / summarized.get()).isBetween(20L, 45L);
    }

    /** Returns the summaries after the given number of transactions have finished. */
    private static Summaries summariesOf(int count, IntFunction<@Nullable Origin> origins) {
        CoordinatorState state = start();
        for (int i = 0; i < count; i++) {
            state = finish(state, id(i), origins.apply(i));
        }
        int whole = state.table().byId().size();
        assertThat(whole)
                .isBetween(
                        RetentionRules.MAX_UNSUMMARIZED,
                        RetentionRules.MAX_UNSUMMARIZED + RetentionRules.MAX_SUMMARIZED_PER_COMMAND);
        assertThat(state.table().summaries().size()).isEqualTo(count - whole);
        assertThat(state.find(id(0))).isInstanceOf(Committed.class);
        return state.table().summaries();
    }

    @Test
    void findsSummariesAddedInAnyOrder() {
        SplittableRandom random = new SplittableRandom(SEED);
        Map<TransactionId, Summary> expected = new TreeMap<>();
        Summaries summaries = Summaries.NONE;
        while (expected.size() < 20_000) {
            Map<TransactionId, Summary> more = new TreeMap<>();
            int from = random.nextInt(1_000_000);
            for (int i = random.nextInt(1, 600); i > 0; i--) {
                TransactionId id = id(random.nextInt(10) == 0 ? random.nextInt(1_000_000) : from + i);
                if (!expected.containsKey(id)) {
                    more.put(id, summary(id, random));
                }
            }
            summaries = summaries.plus(List.copyOf(more.values()));
            expected.putAll(more);
        }

        List<Summary> all = new ArrayList<>();
        summaries.blocks().forEach(block -> all.addAll(block.all()));
        assertThat(all).as("-Dseed=%d", SEED).isEqualTo(List.copyOf(expected.values()));
        assertThat(summaries.size()).isEqualTo(expected.size());
        for (Summary existing : expected.values()) {
            assertThat(summaries.find(existing.packed().id())).isEqualTo(existing.transaction());
        }
        assertThat(summaries.find(id(2_000_000))).isNull();
        assertThat(Summaries.of(summaries.blocks())).isEqualTo(summaries);
    }

    private static Summary summary(TransactionId id, SplittableRandom random) {
        BranchSpec branch =
                new BranchSpec(new BranchId("b" + random.nextInt(200)), new ParticipantName("bank"), null, null);
        Branches branches = new Branches(List.of(Branch.enlisted(branch)
                .acknowledged(Decision.ABORT, LogTime.ZERO)
                .withoutTimes()));
        return new Summary(
                PackedId.of(id),
                1,
                2,
                new Outline(null, null, AbortReason.REQUESTED, branches, TransactionKind.ORDINARY, 0, null));
    }

    @Test
    void transactionIsSummarizedAtHalfItsRetentionAndForgottenNormally() {
        CoordinatorState state = finish(start(), TransactionFixtures.ID);
        LogTime half = TransactionFixtures.START.plus(TransactionFixtures.RETENTION.dividedBy(2));
        LogTime end = TransactionFixtures.START.plus(TransactionFixtures.RETENTION);

        CoordinatorState early = advanced(state, half.minus(Duration.ofMillis(1)));
        CoordinatorState late = advanced(state, end);

        assertThat(early.table().byId()).containsKey(TransactionFixtures.ID);
        assertThat(late.table().byId()).isEmpty();
        assertThat(late.find(TransactionFixtures.ID)).isInstanceOf(Committed.class);
        assertThat(Protocol.apply(late, acknowledge("1"), end).reply()).isInstanceOf(Reply.Accepted.class);
        assertThat(advanced(late, end.plus(Duration.ofMillis(1))).isForgotten(TransactionFixtures.ID))
                .isTrue();
    }

    private static CoordinatorState advanced(CoordinatorState state, LogTime time) {
        return Protocol.apply(state, new Command.AdvanceTime(), time).state();
    }

    @Test
    void nothingIsSummarizedBeforeEveryNodeCanReadIt() {
        CoordinatorState state = finish(CoordinatorState.empty(), TransactionFixtures.ID);

        assertThat(advanced(state, TransactionFixtures.START.plus(TransactionFixtures.RETENTION))
                        .table()
                        .byId())
                .containsKey(TransactionFixtures.ID);
    }
}
