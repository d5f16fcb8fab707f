package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.RecoveryPlan.Limits;
import dev.concordat.participant.internal.transaction.branch.RecoveryPlan.Step;
import dev.concordat.participant.internal.transaction.branch.RecoveryPlan.WaitingBranch;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which branches get an inquiry, and which orders result from the response. */
class RecoveryPlanTest {

    private static final Duration GRACE = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final TransactionId ID = TransactionId.of(1_750_000_000_000L, new byte[10]);
    private static final long NANOS = -5;
    private static final ParticipantName SELF = new ParticipantName("bank-a");

    private final InDoubtAges since = new InDoubtAges();

    private static BranchKey key(int branch) {
        return new BranchKey(ID, new BranchId(Integer.toString(branch)));
    }

    private static WaitingBranch waiting(int branch, long seconds) {
        return new WaitingBranch(key(branch), Duration.ofSeconds(seconds), TIMEOUT);
    }

    private static Step inquire(Integer... branches) {
        return new Step.Inquire(List.of(branches).stream()
                .map(branch -> new Inquiry(ID.value(), Integer.toString(branch), null, SELF.value()))
                .toList());
    }

    private static BranchOutcome outcome(int branch, String outcome) {
        return new BranchOutcome(ID.value(), Integer.toString(branch), outcome);
    }

    private RecoveryPlan plan(int maxInquiries, WaitingBranch... found) {
        return new RecoveryPlan(
                SELF, OwningCluster.STANDARD, List.of(found), since, NANOS, new Limits(GRACE, maxInquiries));
    }

    @Test
    void sendsNoInquiryWithoutAnInDoubtBranch() {
        assertThat(plan(9).start()).isEqualTo(new Step.Done());
    }

    @Test
    void sendsNoInquiryForYoungBranches() {
        assertThat(plan(9, waiting(1, 1), waiting(2, 2), waiting(3, 1)).start()).isEqualTo(inquire(2));
    }

    @Test
    void observedAgeOverridesALowerDatabaseAge() {
        since.update(List.of(key(1)), NANOS - GRACE.toNanos());

        assertThat(plan(9, waiting(1, 0)).start()).isEqualTo(inquire(1));
    }

    @Test
    void branchAgeIsTrackedAcrossRounds() {
        plan(9, waiting(1, 0));

        assertThat(since.age(key(1), Duration.ZERO, NANOS + 7)).isEqualTo(Duration.ofNanos(7));
    }

    @Test
    void timeForWhichABranchWasHeldDoesNotCountTowardsItsTimeout() {
        WaitingBranch held = new WaitingBranch(key(1), GRACE, WaitingBranch.NOT_PREPARED);
        long earlier = NANOS - TIMEOUT.multipliedBy(2).toNanos();
        RecoveryPlan whileHeld =
                new RecoveryPlan(SELF, OwningCluster.STANDARD, List.of(held), since, earlier, new Limits(GRACE, 9));

        assertThat(whileHeld.start()).isEqualTo(inquire(1));
        assertThat(plan(9, waiting(1, GRACE.toSeconds())).start()).isEqualTo(inquire(1));
    }

    @Test
    void inquiryMarksATimedOutBranchAsExpired() {
        assertThat(plan(9, waiting(1, 10), waiting(2, 11)).start())
                .isEqualTo(new Step.Inquire(List.of(
                        new Inquiry(ID.value(), "1", null, SELF.value()),
                        new Inquiry(ID.value(), "2", Boolean.TRUE, SELF.value()))));
    }

    @Test
    void inquiryNamesTheParticipant() {
        assertThat(((Step.Inquire) plan(9, waiting(1, 5)).start()).inquiries())
                .singleElement()
                .satisfies(inquiry -> assertThat(inquiry.participant()).isEqualTo("bank-a"));
    }

    @Test
    void inquiriesAreSentInSequentialBatchesOfLimitedSize() {
        RecoveryPlan plan = plan(2, waiting(1, 5), waiting(2, 4), waiting(3, 3));

        assertThat(plan.start()).isEqualTo(inquire(1, 2));
        assertThat(plan.onResponse(List.of())).isEqualTo(inquire(3));
        assertThat(plan.onResponse(List.of())).isEqualTo(new Step.Done());
    }

    @Test
    void missingResponseOrdersNothingAndTheNextBatchIsSent() {
        RecoveryPlan plan = plan(1, waiting(1, 5), waiting(2, 11));
        plan.start();

        assertThat(plan.onNoResponse()).isInstanceOf(Step.Inquire.class);
        assertThat(plan.onNoResponse()).isEqualTo(new Step.Done());
    }

    @Test
    void executesCommitsThenAbortsThenSendsTheNextBatch() {
        RecoveryPlan plan = plan(3, waiting(1, 5), waiting(2, 5), waiting(3, 5), waiting(4, 5));
        plan.start();

        assertThat(plan.onResponse(List.of(outcome(1, "abort"), outcome(2, "commit"), outcome(3, "abort"))))
                .isEqualTo(new Step.Execute(Order.COMMIT, List.of(key(2))));
        assertThat(plan.onExecuted()).isEqualTo(new Step.Execute(Order.ABORT, List.of(key(1), key(3))));
        assertThat(plan.onExecuted()).isEqualTo(inquire(4));
    }

    @Test
    void pendingOutcomeOrdersNothingEvenAfterTheTimeout() {
        RecoveryPlan plan = plan(9, waiting(1, 5), waiting(2, 11));
        plan.start();

        assertThat(plan.onResponse(List.of(outcome(1, "pending"), outcome(2, "pending"))))
                .isEqualTo(new Step.Done());
    }

    @Test
    void unrequestedOutcomeOrdersNothing() {
        RecoveryPlan plan = plan(1, waiting(1, 5), waiting(2, 5));
        plan.start();

        assertThat(plan.onResponse(List.of(outcome(2, "abort"), outcome(7, "commit"))))
                .isEqualTo(inquire(2));
    }

    @Test
    void duplicateOutcomeYieldsOneOrder() {
        RecoveryPlan plan = plan(9, waiting(1, 5));
        plan.start();

        assertThat(plan.onResponse(List.of(outcome(1, "commit"), outcome(1, "commit"))))
                .isEqualTo(new Step.Execute(Order.COMMIT, List.of(key(1))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"committed", "", "COMMIT"})
    void invalidOutcomeDiscardsTheWholeResponse(String word) {
        RecoveryPlan plan = plan(9, waiting(1, 5), waiting(2, 5));
        plan.start();

        assertThatThrownBy(() -> plan.onResponse(List.of(outcome(1, "commit"), outcome(2, word))))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(plan.onExecuted()).isEqualTo(new Step.Done());
    }
}
