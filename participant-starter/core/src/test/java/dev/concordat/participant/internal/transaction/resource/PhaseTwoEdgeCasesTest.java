package dev.concordat.participant.internal.transaction.resource;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests orders that fail, time out or exceed the capacity, and the branches of failed calls. */
@Timeout(60)
class PhaseTwoEdgeCasesTest {

    private static final BranchKey ONE = key(1);
    private static final BranchKey TWO = key(2);

    private final List<String> done = new CopyOnWriteArrayList<>();
    private final CountDownLatch gate = new CountDownLatch(1);

    private static BranchKey key(int number) {
        return new BranchKey(
                TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]), new BranchId(Integer.toString(number)));
    }

    @AfterEach
    void stop() {
        Thread.interrupted();
        gate.countDown();
    }

    private PhaseTwo phaseTwo(Duration timeout, Function<BranchKey, OrderResult> work) {
        return new PhaseTwo(
                new StubResource() {
                    @Override
                    public OrderResult execute(Order order, BranchKey branch) {
                        done.add(order + " " + branch.branch() + " "
                                + Thread.currentThread().isDaemon());
                        return work.apply(branch);
                    }

                    @Override
                    public void rollBackIfHeld(BranchKey branch) {
                        done.add("DISOWN " + branch.branch());
                    }

                    @Override
                    public List<PreparedBranch> inDoubt() {
                        return List.of();
                    }
                }.registry(),
                1,
                timeout);
    }

    private OrderResult hang() {
        try {
            gate.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new OrderResult(CommitResult.DONE, null);
    }

    @Test
    void orderForAnotherInstanceFirstEndsTheLocallyHeldBranch() {
        try (PhaseTwo phaseTwo = phaseTwo(Duration.ofSeconds(20), branch -> new OrderResult(CommitResult.DONE, null))) {
            assertThat(phaseTwo.executeForOtherInstance(Order.COMMIT, List.of(ONE)))
                    .containsOnlyKeys(ONE);
        }
        assertThat(done).containsExactly("DISOWN 1", "COMMIT 1 true");
    }

    @Test
    void withdrawReturnsOnlyBranchesThatWereRolledBack() {
        try (PhaseTwo phaseTwo = phaseTwo(
                Duration.ofSeconds(20),
                branch -> new OrderResult(branch.equals(ONE) ? AbortResult.DONE : AbortResult.RETRY, null))) {
            assertThat(phaseTwo.withdraw(List.of(ONE, TWO))).isEqualTo(Set.of(ONE));
        }
    }

    @Test
    void failedOrderIsRetriedAndAFailedPrepareYieldsNoVote() {
        try (PhaseTwo phaseTwo = phaseTwo(Duration.ofSeconds(20), branch -> {
            throw new IllegalStateException("away");
        })) {
            assertThat(phaseTwo.execute(Order.COMMIT, List.of(ONE)).get(ONE))
                    .isEqualTo(new OrderResult(CommitResult.RETRY, "java.lang.IllegalStateException: away"));
            assertThat(phaseTwo.execute(Order.ABORT, List.of(ONE)).get(ONE))
                    .isEqualTo(new OrderResult(AbortResult.RETRY, "java.lang.IllegalStateException: away"));
            assertThat(phaseTwo.execute(Order.PREPARE, List.of(ONE))).isEmpty();
        }
    }

    @Test
    void orderThatTimesOutIsRetried() {
        try (PhaseTwo phaseTwo = phaseTwo(Duration.ofMillis(50), branch -> hang())) {
            assertThat(phaseTwo.execute(Order.COMMIT, List.of(ONE)))
                    .isEqualTo(Map.of(ONE, new OrderResult(CommitResult.RETRY, "not finished in time")));
        }
    }

    @Test
    void interruptStaysSetAndTheOrderIsRetried() {
        try (PhaseTwo phaseTwo = phaseTwo(Duration.ofSeconds(20), branch -> hang())) {
            Thread.currentThread().interrupt();

            assertThat(phaseTwo.execute(Order.COMMIT, List.of(ONE)))
                    .isEqualTo(Map.of(ONE, new OrderResult(CommitResult.RETRY, "shutting down")));
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void orderBeyondTheCapacityGetsRetryImmediately() {
        List<BranchKey> many = IntStream.rangeClosed(1, 4_099)
                .mapToObj(PhaseTwoEdgeCasesTest::key)
                .toList();
        try (PhaseTwo phaseTwo = phaseTwo(Duration.ofMillis(300), branch -> hang())) {
            assertThat(phaseTwo.execute(Order.COMMIT, many))
                    .hasSize(many.size())
                    .containsEntry(key(4_099), new OrderResult(CommitResult.RETRY, "too many branches are waiting"));
        }
    }

    @Test
    void acceptsNoOrdersAfterClose() {
        PhaseTwo phaseTwo = phaseTwo(Duration.ofSeconds(20), branch -> new OrderResult(CommitResult.DONE, null));
        phaseTwo.execute(Order.COMMIT, List.of(ONE));
        phaseTwo.close();

        assertThat(phaseTwo.execute(Order.COMMIT, List.of(ONE)).get(ONE))
                .isEqualTo(new OrderResult(CommitResult.RETRY, "too many branches are waiting"));
    }
}
