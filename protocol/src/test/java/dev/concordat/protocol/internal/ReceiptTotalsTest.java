package dev.concordat.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReceiptTotalsTest {

    private static final BranchId HELD = new BranchId("1");
    private static final String SEVEN = ReceiptsHeader.voteDetail(7);

    private final ReceiptTotals lost = new ReceiptTotals(Map.of(), true);

    private static ReceiptTotals total(long sum) {
        return new ReceiptTotals(Map.of(HELD, sum), false);
    }

    @Test
    void preparedVoteNeedsTheSumOfItsTotal() {
        assertThat(total(7).findMismatch(HELD, Vote.PREPARED, SEVEN)).isEmpty();
        assertThat(total(8).findMismatch(HELD, Vote.PREPARED, SEVEN)).isPresent();
        assertThat(total(0).findMismatch(HELD, Vote.PREPARED, null)).isPresent();
        assertThat(total(8).findMismatch(HELD, Vote.READ_ONLY, null)).isEmpty();
    }

    @Test
    void voteWithASumNeedsATotalIfTheInitiatorRequiresReceipts() {
        assertThat(lost.findMismatch(HELD, Vote.PREPARED, SEVEN).orElseThrow())
                .contains("forward the header Concordat-Receipts");
        assertThat(ReceiptTotals.UNCHECKED.findMismatch(HELD, Vote.PREPARED, SEVEN))
                .isEmpty();
    }

    @Test
    void holderThatIssuesNoReceiptsNeedsNoTotal() {
        assertThat(lost.findMismatch(HELD, Vote.PREPARED, null)).isEmpty();
        assertThat(lost.findMismatch(HELD, Vote.PREPARED, "any text")).isEmpty();
    }
}
