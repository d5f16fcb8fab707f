package dev.concordat.participant.internal.transaction.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class PhaseTwoTest {

    private static final TransactionId T = TransactionId.of(1_790_000_000_000L, new byte[10]);
    private static final BranchKey STUCK = new BranchKey(T, new BranchId("1.dstuck"));
    private static final BranchKey ALSO_STUCK = new BranchKey(T, new BranchId("2.dstuck"));
    private static final BranchKey FINE = new BranchKey(T, new BranchId("3.dfine"));

    private final List<BranchKey> executed = new CopyOnWriteArrayList<>();
    private final CountDownLatch release = new CountDownLatch(1);
    private final CyclicBarrier barrier = new CyclicBarrier(2);

    /** A resource in which one database does not respond. */
    private final ResourceRegistry resource = new StubResource() {
        @Override
        public OrderResult execute(Order order, BranchKey branch) {
            executed.add(branch);
            if (branch.equals(STUCK) || branch.equals(ALSO_STUCK)) {
                try {
                    release.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            } else if (lane(branch).equals("dboth")) {
                try {
                    barrier.await(1, TimeUnit.MINUTES);
                } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
                    throw new IllegalStateException(e);
                }
            }
            return new OrderResult(order == Order.PREPARE ? Vote.PREPARED : CommitResult.DONE, null);
        }

        @Override
        public String lane(BranchKey branch) {
            return branch.branch().value().substring(2);
        }

        @Override
        public List<PreparedBranch> inDoubt() {
            return List.of();
        }
    }.registry();

    @Test
    void unresponsiveDatabaseBlocksNoOrderOfAnother() {
        try (PhaseTwo phaseTwo = new PhaseTwo(resource, 1, Duration.ofMillis(300))) {
            Map<BranchKey, OrderResult> first = phaseTwo.execute(Order.COMMIT, List.of(STUCK, ALSO_STUCK));
            Map<BranchKey, OrderResult> second = phaseTwo.execute(Order.COMMIT, List.of(FINE));

            assertThat(first.values()).extracting(OrderResult::result).containsOnly(CommitResult.RETRY);
            assertThat(second.values()).extracting(OrderResult::result).containsExactly(CommitResult.DONE);
        } finally {
            release.countDown();
        }
    }

    /** This lets the database flush their commits to disk together. */
    @Test
    void branchesOfOneCallAreFinishedConcurrently() {
        List<BranchKey> both =
                List.of(new BranchKey(T, new BranchId("4.dboth")), new BranchKey(T, new BranchId("5.dboth")));
        try (PhaseTwo phaseTwo = new PhaseTwo(resource, 2, Duration.ofMinutes(1))) {
            assertThat(phaseTwo.execute(Order.COMMIT, both).values())
                    .extracting(OrderResult::result)
                    .containsExactly(CommitResult.DONE, CommitResult.DONE);
        }
    }

    @Test
    void repeatedPrepareWaitsForTheRunningOneWithoutAnotherThread() {
        BranchKey inSameLane = new BranchKey(T, new BranchId("6.dstuck"));
        try (PhaseTwo phaseTwo = new PhaseTwo(resource, 2, Duration.ofMinutes(1))) {
            for (int i = 0; i < 3; i++) {
                assertThat(phaseTwo.execute(Order.PREPARE, List.of(STUCK), Duration.ZERO))
                        .isEmpty();
            }
            await().until(() -> executed.contains(STUCK));

            assertThat(phaseTwo.execute(Order.PREPARE, List.of(inSameLane))).containsOnlyKeys(inSameLane);
            assertThat(executed).containsExactly(STUCK, inSameLane);

            release.countDown();
            assertThat(phaseTwo.execute(Order.PREPARE, List.of(STUCK)).values())
                    .extracting(OrderResult::result)
                    .containsExactly(Vote.PREPARED);
        } finally {
            release.countDown();
        }
    }

    @Test
    void repeatedCommitOfASlowBranchHoldsBackNoOtherBranch() {
        BranchKey inSameLane = new BranchKey(T, new BranchId("6.dstuck"));
        try (PhaseTwo phaseTwo = new PhaseTwo(resource, 2, Duration.ofSeconds(30))) {
            for (int i = 0; i < 3; i++) {
                phaseTwo.execute(Order.COMMIT, List.of(STUCK), Duration.ZERO);
            }

            assertThat(phaseTwo.execute(Order.COMMIT, List.of(inSameLane)).values())
                    .extracting(OrderResult::result)
                    .containsExactly(CommitResult.DONE);
        } finally {
            release.countDown();
        }
    }

    @Test
    void prepareAfterAFinishedOneReachesTheResourceAgain() {
        try (PhaseTwo phaseTwo = new PhaseTwo(resource, 1, Duration.ofMinutes(1))) {
            phaseTwo.execute(Order.PREPARE, List.of(FINE));
            phaseTwo.execute(Order.PREPARE, List.of(FINE));
        }

        assertThat(executed).containsExactly(FINE, FINE);
    }
}
