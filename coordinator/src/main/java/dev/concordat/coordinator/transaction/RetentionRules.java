package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/**
 * Limits the memory that finished transactions use. They are kept in full at first, then as summaries, and are
 * forgotten after their retention. Each command does a small part of this work, based only on counts and log time, so
 * that every replica does the same.
 */
final class RetentionRules {

    /** Maximum number of transactions forgotten per command, which keeps applying fast. */
    static final int MAX_FORGOTTEN_PER_COMMAND = 16;

    /** Maximum number of transactions summarized per command. */
    static final int MAX_SUMMARIZED_PER_COMMAND = 256;

    /**
     * Approximate number of finished transactions kept in full. Changing it needs a new feature level, because replicas
     * must agree.
     */
    static final int MAX_UNSUMMARIZED = 10_000;

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private RetentionRules() {}

    static Transition retain(Transition applied) {
        return summarizeDue(forgetDue(applied));
    }

    /** Exempts an abort that holds locks from being forgotten, because they guard work that is not undone yet (R11). */
    static CoordinatorState keepIfHolder(CoordinatorState state, TransactionId id) {
        return state.nodes().hasRevisedLocks() && state.locks().isHolder(id)
                ? state.withTable(state.table().keptUntilFinished(id))
                : state;
    }

    /** Applies {@link #keepIfHolder} to every holder. */
    static CoordinatorState keepHolders(CoordinatorState before) {
        CoordinatorState state = before;
        for (LockHolder holder : state.locks().held().byHolder().entries().keySet()) {
            if (holder instanceof LockHolder.Transaction transaction) {
                state = keepIfHolder(state, transaction.id());
            }
        }
        return state;
    }

    private static Transition forgetDue(Transition applied) {
        CoordinatorState state = applied.state();
        List<TransactionId> due = new ArrayList<>();
        TransactionTable remaining = state.table();
        while (due.size() < MAX_FORGOTTEN_PER_COMMAND) {
            DueEntry first = first(remaining.retained(), remaining.presumedAborts());
            // A transaction may be forgotten only when its id is too old to be decided again (I6).
            if (first == null || !isRetentionOver(state, first.at()) || !state.isTooOld(first.id())) {
                break;
            }
            remaining = remaining.without(first.id());
            due.add(first.id());
        }
        SummaryBlock oldest = remaining.summaries().oldest();
        if (oldest != null
                && isRetentionOver(state, remaining.retentionStart(oldest))
                && state.isTooOld(oldest.last().createdAt())) {
            remaining = remaining.withoutOldestSummaries();
        }
        if (due.isEmpty()
                && remaining.summaries().size() == state.table().summaries().size()) {
            return applied;
        }
        List<Effect> effects = new ArrayList<>(applied.effects());
        due.forEach(id -> effects.add(new Effect.Forgotten(id)));
        return new Transition(state.withTable(remaining), applied.reply(), effects);
    }

    /**
     * Returns the earliest entry of both sets. Versions before level 3 keep a single index and forget in that order
     * (I12).
     */
    private static @Nullable DueEntry first(TreePSet<DueEntry> retained, TreePSet<DueEntry> presumedAborts) {
        if (retained.isEmpty() || presumedAborts.isEmpty()) {
            TreePSet<DueEntry> remaining = retained.isEmpty() ? presumedAborts : retained;
            return remaining.isEmpty() ? null : remaining.first();
        }
        return retained.first().compareTo(presumedAborts.first()) < 0 ? retained.first() : presumedAborts.first();
    }

    private static boolean isRetentionOver(CoordinatorState state, LogTime since) {
        return since.plus(state.policy().outcomeRetention()).isBefore(state.now());
    }

    /**
     * Summarizes the oldest transactions when there are too many, or when one has been kept in full for half its
     * retention. The latter also summarizes those past a quarter of their retention, so that they go in batches.
     */
    private static Transition summarizeDue(Transition applied) {
        CoordinatorState state = applied.state();
        TreePSet<DueEntry> unsummarized = state.table().retained();
        if (state.nodes().level() < ClusterNodes.SUMMARIES_LEVEL || unsummarized.isEmpty()) {
            return applied;
        }
        Duration retention = state.policy().outcomeRetention();
        boolean tooMany = unsummarized.size() >= MAX_UNSUMMARIZED + MAX_SUMMARIZED_PER_COMMAND;
        if (!tooMany && state.now().isBefore(unsummarized.first().at().plus(divide(retention, 2)))) {
            return applied;
        }
        Duration minAge = divide(retention, 4);
        List<TransactionId> due = new ArrayList<>();
        for (DueEntry next : unsummarized) {
            boolean isTooRecent = state.now().isBefore(next.at().plus(minAge));
            if (due.size() == MAX_SUMMARIZED_PER_COMMAND || (isTooRecent && !tooMany)) {
                break;
            }
            due.add(next.id());
        }
        TransactionTable summarized =
                state.table().summarized(due, state.nodes().level() >= ClusterNodes.ABORT_DETAILS_LEVEL);
        return new Transition(state.withTable(summarized), applied.reply(), applied.effects());
    }

    /** Equivalent to {@link Duration#dividedBy} without its decimal arithmetic, because this runs for every command. */
    private static Duration divide(Duration duration, int divisor) {
        long remaining = duration.getSeconds() % divisor * NANOS_PER_SECOND + duration.getNano();
        return Duration.ofSeconds(duration.getSeconds() / divisor, remaining / divisor);
    }
}
