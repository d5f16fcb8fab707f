package dev.concordat.protocol;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: a transaction as the coordinator sees it.
 *
 * @param initiator the service that began the transaction, if it is known
 * @param status {@code active}, {@code committing}, {@code committed}, {@code aborting} or {@code aborted}
 * @param decision wire form of a {@link Decision}, absent while active
 * @param reason wire form of an {@link AbortReason}, present if the decision is to abort
 * @param cause what went wrong, in one sentence for people; present with {@code reason}
 * @param deadline present for transactions that were begun explicitly
 * @param summary true if the transaction finished a while ago, and its deadline, delivery times and most of its
 *     timeline are no longer kept; otherwise absent
 * @param trace id of the trace that contains the decision, 32 hexadecimal digits; absent if there was none
 * @param saga true for a saga; otherwise absent
 * @param label its business key; a summary has it only in the results of a search by label
 * @param suspendedAt present while a saga is suspended, which is still {@code active}
 * @param abortedBy the operator who aborted it
 * @param participants with {@code abortedBy}: the services where it is known to have had work, even without a listed branch
 */
public record TransactionView(
        String transaction,
        @Nullable String name,
        @Nullable String initiator,
        String status,
        @Nullable String decision,
        @Nullable String reason,
        @Nullable String cause,
        Instant createdAt,
        @Nullable Instant deadline,
        @Nullable Instant decidedAt,
        @Nullable Instant completedAt,
        List<BranchView> branches,
        List<TimelineEvent> timeline,
        @Nullable Boolean summary,
        @Nullable String trace,
        @Nullable Boolean saga,
        @Nullable String label,
        @Nullable Instant suspendedAt,
        @Nullable String abortedBy,
        @Nullable List<String> participants) {

    /** Creates the view of a transaction that has no label, is not suspended, and that no operator has aborted. */
    public TransactionView(
            String transaction,
            @Nullable String name,
            @Nullable String initiator,
            String status,
            @Nullable String decision,
            @Nullable String reason,
            @Nullable String cause,
            Instant createdAt,
            @Nullable Instant deadline,
            @Nullable Instant decidedAt,
            @Nullable Instant completedAt,
            List<BranchView> branches,
            List<TimelineEvent> timeline,
            @Nullable Boolean summary,
            @Nullable String trace,
            @Nullable Boolean saga) {
        this(
                transaction,
                name,
                initiator,
                status,
                decision,
                reason,
                cause,
                createdAt,
                deadline,
                decidedAt,
                completedAt,
                branches,
                timeline,
                summary,
                trace,
                saga,
                null,
                null,
                null,
                null);
    }

    public TransactionView {
        branches = List.copyOf(branches);
        timeline = List.copyOf(timeline);
    }
}
