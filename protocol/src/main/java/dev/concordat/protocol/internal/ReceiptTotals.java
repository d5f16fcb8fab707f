package dev.concordat.protocol.internal;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the votes of held branches must match for a commit (S31).
 *
 * @param sums for each held branch whose total is known, the sum of the receipts that the initiator has accepted
 * @param required whether a branch without a total commits only if its holder issues no receipts, which its vote shows
 * @param exempt the branches whose earlier vote the initiator has accepted, and that only repeat it
 */
public record ReceiptTotals(Map<BranchId, Long> sums, boolean required, Set<BranchId> exempt) {

    /** Lets every vote pass. */
    public static final ReceiptTotals UNCHECKED = new ReceiptTotals(Map.of(), false);

    public ReceiptTotals {
        sums = Map.copyOf(sums);
        exempt = Set.copyOf(exempt);
    }

    public ReceiptTotals(Map<BranchId, Long> sums, boolean required) {
        this(sums, required, Set.of());
    }

    public ReceiptTotals withExempt(Set<BranchId> branches) {
        return new ReceiptTotals(sums, required, branches);
    }

    /** Returns a copy in which the sums of a plain REST caller's reported calls take precedence. */
    public ReceiptTotals withReported(Map<BranchId, Long> reported) {
        Map<BranchId, Long> all = new HashMap<>(sums);
        all.putAll(reported);
        return new ReceiptTotals(all, required, exempt);
    }

    /**
     * Returns why a branch with this vote must not commit: its holder has, or may have, kept other executions than the accepted ones.
     * A vote without a sum matches no total, because it may be the repeat of one that did not. A read-only branch has never written.
     */
    public Optional<String> findMismatch(BranchId branch, @Nullable Vote vote, @Nullable String detail) {
        if (vote != Vote.PREPARED || exempt.contains(branch)) {
            return Optional.empty();
        }
        Long total = sums.get(branch);
        if (total == null) {
            return required && ReceiptsHeader.hasSum(detail)
                    ? Optional.of("the receipts of held branch " + branch
                            + " were lost on the way, so a repeated call could commit twice. " + ReceiptsHeader.REMEDY)
                    : Optional.empty();
        }
        return ReceiptsHeader.voteDetail(total).equals(detail)
                ? Optional.empty()
                : Optional.of("the receipts of held branch " + branch + " do not match the responses that the initiator"
                        + " received, as when a proxy or HTTP client repeats a call and discards a response");
    }
}
