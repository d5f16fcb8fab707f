package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.runtime.OpenTransactionTracker.UndecidedTransaction;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.OpenReport;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OpenTransactionTrackerTest {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private Instant now = START;
    private final OpenTransactionTracker tracker = new OpenTransactionTracker(CoordinatorState::empty, () -> now);

    private static BranchInquiry inquiry(int transaction, String branch) {
        TransactionId id = TransactionId.of(START.toEpochMilli() + transaction, new byte[TransactionId.RANDOM_BYTES]);
        return new BranchInquiry(id, new BranchId(branch), false, new ParticipantName("east"));
    }

    private void respond(Outcome outcome, List<BranchInquiry> inquiries) {
        tracker.record(inquiries, Collections.nCopies(inquiries.size(), outcome));
    }

    @Test
    void groupsRepeatedInquiriesByTransactionOldestFirst() {
        respond(Outcome.PENDING, List.of(inquiry(2, "1"), inquiry(1, "1"), inquiry(1, "2"), inquiry(1, "1")));

        OpenTransactionTracker.UndecidedList list = tracker.list(1);

        assertThat(list.transactions()).isEqualTo(2);
        assertThat(list.branches()).isEqualTo(3);
        assertThat(list.items())
                .extracting(UndecidedTransaction::transaction)
                .containsExactly(inquiry(1, "1").transaction().value());
    }

    @Test
    void dropsABranchThatReceivedItsOutcome() {
        respond(Outcome.PENDING, List.of(inquiry(1, "1")));
        respond(Outcome.ABORT, List.of(inquiry(1, "1")));

        assertThat(tracker.list(1).branches()).isZero();
    }

    @Test
    void keepsABranchOnlyWhileItsParticipantInquires() {
        respond(Outcome.PENDING, List.of(inquiry(1, "1"), inquiry(2, "1")));
        now = now.plus(OpenTransactionTracker.RETENTION);
        respond(Outcome.PENDING, List.of(inquiry(2, "1")));
        now = now.plusSeconds(1);

        assertThat(tracker.list(2).items())
                .extracting(UndecidedTransaction::transaction)
                .containsExactly(inquiry(2, "1").transaction().value());
    }

    @Test
    void isBoundedAndReusesTheSpaceOfStaleBranches() {
        respond(
                Outcome.PENDING,
                IntStream.rangeClosed(0, OpenTransactionTracker.CAPACITY)
                        .mapToObj(number -> inquiry(number, "1"))
                        .toList());
        assertThat(tracker.list(0).branches()).isEqualTo(OpenTransactionTracker.CAPACITY);

        now = now.plus(OpenTransactionTracker.RETENTION).plusSeconds(1);
        respond(Outcome.PENDING, List.of(inquiry(0, "2")));

        assertThat(tracker.list(0).branches()).isEqualTo(1);
    }

    @Test
    void mergesReportsUntilTheirInstancesReplaceOrStopThem() {
        String id = inquiry(1, "1").transaction().value();
        tracker.record(new OpenReport(
                "west", "w", List.of(new OpenReport.OpenTransaction(id, null, null, List.of("west/w")))));
        tracker.record(new OpenReport(
                "east", "e", List.of(new OpenReport.OpenTransaction(id, "east", "pay", List.of("east/e", "west/w")))));

        assertThat(tracker.list(2).items())
                .containsExactly(new UndecidedTransaction(
                        id,
                        "unknown",
                        START.plusMillis(1),
                        List.of(),
                        "east",
                        "pay",
                        List.of("east/e", "west/w"),
                        null));
        assertThat(tracker.oldestInquired()).isEmpty();

        tracker.record(new OpenReport("east", "e", List.of()));
        assertThat(tracker.list(2).items().getFirst().holders()).containsExactly("west/w");

        now = now.plus(OpenTransactionTracker.RETENTION).plusSeconds(1);
        assertThat(tracker.list(2).items()).isEmpty();
    }

    @Test
    void reportsAreBounded() {
        for (int instance = 0; instance <= OpenTransactionTracker.CAPACITY / OpenReport.MAX_TRANSACTIONS; instance++) {
            int first = instance * OpenReport.MAX_TRANSACTIONS;
            tracker.record(new OpenReport(
                    "east",
                    "i" + instance,
                    IntStream.range(first, first + OpenReport.MAX_TRANSACTIONS)
                            .mapToObj(number -> new OpenReport.OpenTransaction(
                                    inquiry(number, "1").transaction().value(), null, null, List.of()))
                            .toList()));
        }

        assertThat(tracker.list(0).transactions()).isEqualTo(OpenTransactionTracker.CAPACITY);
    }
}
