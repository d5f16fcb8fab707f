package dev.concordat.coordinator.history;

import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TimelineEvent;
import dev.concordat.protocol.TransactionView;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The API representation of a transaction in the history: a {@link TransactionView} plus the history's own fields.
 *
 * @param summary true if the coordinators had only a summary left when it was written; otherwise absent
 * @param recordedAt when it was written to the history
 */
record HistoryView(
        String transaction,
        @Nullable String name,
        String status,
        @Nullable String decision,
        @Nullable String reason,
        Instant createdAt,
        @Nullable Instant deadline,
        @Nullable Instant decidedAt,
        @Nullable Instant completedAt,
        List<BranchView> branches,
        List<TimelineEvent> timeline,
        @Nullable Boolean summary,
        @Nullable String trace,
        @Nullable Boolean saga,
        Instant recordedAt) {

    HistoryView {
        branches = List.copyOf(branches);
        timeline = List.copyOf(timeline);
    }

    static HistoryView of(TransactionView view, Instant recordedAt) {
        return new HistoryView(
                view.transaction(),
                view.name(),
                view.status(),
                view.decision(),
                view.reason(),
                view.createdAt(),
                view.deadline(),
                view.decidedAt(),
                view.completedAt(),
                view.branches(),
                view.timeline(),
                view.summary(),
                view.trace(),
                view.saga(),
                recordedAt);
    }
}
