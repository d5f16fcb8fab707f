package dev.concordat.coordinator.history;

import dev.concordat.coordinator.rest.ViewMapper;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Finished;
import dev.concordat.protocol.TransactionView;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction as stored in the history.
 *
 * @param owner the owning principal; null if there is none
 * @param rank higher for a row with more information: finished outranks still aborting, and complete outranks a summary
 */
record HistoryRow(
        String id,
        @Nullable String name,
        String status,
        @Nullable String reason,
        Instant endedAt,
        List<String> participants,
        @Nullable String owner,
        int rank,
        TransactionView view) {

    private static final int RANK_FINISHED = 2;
    private static final int RANK_COMPLETE = 1;

    /** The origin of an abort may arrive after the row was written. */
    private static final int RANK_WITH_ORIGIN = 4;

    static HistoryRow of(Decided transaction, ViewMapper viewMapper) {
        TransactionView view = viewMapper.of(transaction);
        return new HistoryRow(
                view.transaction(),
                view.name(),
                view.status(),
                view.reason(),
                transaction instanceof Finished finished
                        ? finished.completedAt().instant()
                        : transaction.decidedAt().instant(),
                transaction.branches().all().stream()
                        .map(branch -> branch.participant().value())
                        .distinct()
                        .toList(),
                transaction.header().owner(),
                rankOf(transaction),
                view);
    }

    private static int rankOf(Decided transaction) {
        int rank = (transaction instanceof Finished ? RANK_FINISHED : 0)
                + (transaction.timeline().isSummary() ? 0 : RANK_COMPLETE);
        return rank == RANK_FINISHED + RANK_COMPLETE && transaction.header().initiator() != null
                ? RANK_WITH_ORIGIN
                : rank;
    }

    /** Returns a minimal copy, for when the database rejects the row's text values. */
    HistoryRow minimal() {
        return new HistoryRow(
                id,
                null,
                status,
                reason,
                endedAt,
                List.of(),
                owner,
                rank < RANK_FINISHED ? 0 : RANK_FINISHED,
                new TransactionView(
                        id,
                        null,
                        null,
                        status,
                        view.decision(),
                        reason,
                        null,
                        view.createdAt(),
                        null,
                        view.decidedAt(),
                        view.completedAt(),
                        List.of(),
                        List.of(),
                        true,
                        null,
                        view.saga()));
    }
}
