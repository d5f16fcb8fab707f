package dev.concordat.coordinator.history;

import dev.concordat.coordinator.rest.ViewMapper;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Finished;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.transaction.Label;
import dev.concordat.coordinator.transaction.OperatorAbort;
import dev.concordat.protocol.ParticipantName;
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
        TransactionView view,
        @Nullable String label,
        @Nullable Long labelDigest) {

    private static final int RANK_FINISHED = 2;
    private static final int RANK_COMPLETE = 1;

    static HistoryRow of(Decided transaction, ViewMapper viewMapper) {
        TransactionView view = viewMapper.of(transaction);
        Label label = transaction.header().label();
        return new HistoryRow(
                view.transaction(),
                view.name(),
                view.status(),
                view.reason(),
                transaction instanceof Finished finished
                        ? finished.completedAt().instant()
                        : transaction.decidedAt().instant(),
                transaction.participants().stream().map(ParticipantName::value).toList(),
                transaction.header().owner(),
                rankOf(transaction),
                view,
                view.label(),
                label == null ? null : label.digest());
    }

    /** The origin, the label and the participants of an abort may arrive after the row was written, so each raises the rank. */
    private static int rankOf(Decided transaction) {
        int rank = (transaction instanceof Finished ? RANK_FINISHED : 0)
                + (transaction.timeline().isSummary() ? 0 : RANK_COMPLETE);
        if (rank < RANK_FINISHED + RANK_COMPLETE) {
            return rank;
        }
        Header header = transaction.header();
        OperatorAbort abort = header.operatorAbort();
        return rank
                + (header.initiator() == null ? 0 : 1)
                + (header.label() == null ? 0 : 1)
                + (abort == null ? 0 : abort.participants().size());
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
                        view.saga()),
                null,
                labelDigest);
    }
}
