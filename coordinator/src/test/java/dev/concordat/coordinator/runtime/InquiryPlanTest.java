package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.runtime.InquiryPlan.Step;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the order in which an inquiry reads, applies, proposes and responds. {@link InquiryFlowTest} covers which
 * inquiries need an entry.
 */
class InquiryPlanTest {

    private static final long NOW = 1_750_000_000_000L;
    private static final TransactionId UNKNOWN = TransactionId.of(NOW, new byte[10]);
    private static final TransactionId ABORTED = TransactionId.of(NOW + 1, new byte[10]);
    private static final BranchId BRANCH = new BranchId("1");
    private static final CoordinatorState STATE = Protocol.apply(
                    CoordinatorState.empty(),
                    new Command.DecideAbort(ABORTED, AbortReason.REQUESTED, null, List.of()),
                    new LogTime(NOW))
            .state();

    private static BranchInquiry inquiry(TransactionId id, boolean expired) {
        return new BranchInquiry(id, BRANCH, expired, null);
    }

    private static Command entry(TransactionId id) {
        return new Command.InquireExpired(id, BRANCH);
    }

    private static Optional<Reply> responseOf(Outcome outcome) {
        return Optional.of(new Reply.InquiryOutcome(outcome));
    }

    private static long afterTheLifetime() {
        return NOW + STATE.policy().maxLifetime().plus(Duration.ofMinutes(1)).toMillis();
    }

    @Test
    void returnsKnownOutcomesFromTheState() {
        InquiryPlan response = new InquiryPlan(List.of(inquiry(ABORTED, true), inquiry(UNKNOWN, false)));

        assertThat(response.start()).isEqualTo(new Step.Read());
        assertThat(response.onRead(STATE, NOW)).isEqualTo(new Step.Respond(List.of(Outcome.ABORT, Outcome.PENDING)));
    }

    @Test
    void expiredUnknownTransactionIsDecidedByAnEntry() {
        InquiryPlan response = new InquiryPlan(List.of(inquiry(UNKNOWN, true)));
        response.start();

        assertThat(response.onRead(STATE, NOW)).isEqualTo(new Step.Propose(List.of(entry(UNKNOWN))));
        assertThat(response.onReplies(List.of(responseOf(Outcome.ABORT))))
                .isEqualTo(new Step.Respond(List.of(Outcome.ABORT)));
    }

    @Test
    void outcomesKeepTheOrderOfTheInquiries() {
        TransactionId other = TransactionId.of(NOW + 2, new byte[10]);
        InquiryPlan response =
                new InquiryPlan(List.of(inquiry(UNKNOWN, true), inquiry(ABORTED, true), inquiry(other, true)));
        response.start();

        assertThat(response.onRead(STATE, NOW)).isEqualTo(new Step.Propose(List.of(entry(UNKNOWN), entry(other))));
        assertThat(response.onReplies(List.of(responseOf(Outcome.COMMIT), responseOf(Outcome.PENDING))))
                .isEqualTo(new Step.Respond(List.of(Outcome.COMMIT, Outcome.ABORT, Outcome.PENDING)));
    }

    @Test
    void failedOrRejectedProposalReturnsPending() {
        InquiryPlan response = new InquiryPlan(List.of(inquiry(UNKNOWN, true), inquiry(UNKNOWN, true)));
        response.start();
        response.onRead(STATE, NOW);

        assertThat(response.onReplies(List.of(
                        Optional.empty(), Optional.of(new Reply.Rejected(new Rejection.TransactionUnknown(UNKNOWN))))))
                .isEqualTo(new Step.Respond(List.of(Outcome.PENDING, Outcome.PENDING)));
    }

    @Test
    void commitFromAnEntryIsPendingForAnInquiryThatNamesAParticipant() {
        BranchInquiry named = new BranchInquiry(UNKNOWN, BRANCH, true, new ParticipantName("ledger"));
        InquiryPlan response = new InquiryPlan(List.of(named, inquiry(UNKNOWN, true), named));
        response.start();
        response.onRead(STATE, NOW);

        assertThat(response.onReplies(
                        List.of(responseOf(Outcome.COMMIT), responseOf(Outcome.COMMIT), responseOf(Outcome.ABORT))))
                .isEqualTo(new Step.Respond(List.of(Outcome.PENDING, Outcome.COMMIT, Outcome.ABORT)));
    }

    @Test
    void advancesStaleLogTimeBeforeCheckingAge() {
        InquiryPlan response = new InquiryPlan(List.of(inquiry(UNKNOWN, false)));
        response.start();

        assertThat(response.onRead(STATE, afterTheLifetime())).isEqualTo(new Step.Apply(new Command.AdvanceTime()));
        assertThat(response.onApplied()).isEqualTo(new Step.Read());
        CoordinatorState later = Protocol.apply(STATE, new Command.AdvanceTime(), new LogTime(afterTheLifetime()))
                .state();
        assertThat(response.onRead(later, afterTheLifetime())).isEqualTo(new Step.Respond(List.of(Outcome.ABORT)));
    }

    @Test
    void advancesLogTimeOnlyOnceEvenIfTheLeadersClockIsBehind() {
        InquiryPlan response = new InquiryPlan(List.of(inquiry(UNKNOWN, false)));
        response.start();
        response.onRead(STATE, afterTheLifetime());
        response.onApplied();

        assertThat(response.onRead(STATE, afterTheLifetime())).isEqualTo(new Step.Respond(List.of(Outcome.PENDING)));
    }
}
