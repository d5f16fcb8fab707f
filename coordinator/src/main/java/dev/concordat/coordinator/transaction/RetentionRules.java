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
    static final int MAX_FORGOTTEN_AT_ONCE = 16;

    /** Maximum number of transactions summarized per command. */
    static final int MAX_SUMMARIZED_AT_ONCE = 256;

    /**
     * Approximate number of finished transactions kept in full. Changing it needs a new feature level, because replicas
     * must agree.
     */
    static final int MOST_WHOLE = 10_000;

    private static final long NANOS_OF_A_SECOND = 1_000_000_000;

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
        while (due.size() < MAX_FORGOTTEN_AT_ONCE) {
            Due first = first(remaining.retained(), remaining.presumed());
            // A transaction may be forgotten only when its id is too old to be decided again (I6).
            if (first == null || !hasPassed(state, first.at()) || !state.isTooOld(first.id())) {
                break;
            }
            remaining = remaining.without(first.id());
            due.add(first.id());
        }
        SummaryBlock oldest = remaining.summaries().oldest();
        if (oldest != null
                && hasPassed(state, remaining.retentionOf(oldest))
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
    private static @Nullable Due first(TreePSet<Due> retained, TreePSet<Due> presumed) {
        if (retained.isEmpty() || presumed.isEmpty()) {
            TreePSet<Due> rest = retained.isEmpty() ? presumed : retained;
            return rest.isEmpty() ? null : rest.first();
        }
        return retained.first().compareTo(presumed.first()) < 0 ? retained.first() : presumed.first();
    }

    private static boolean hasPassed(CoordinatorState state, LogTime since) {
        return since.plus(state.policy().outcomeRetention()).isBefore(state.now());
    }

    /**
     * Summarizes the oldest transactions when there are too many, or when one has been kept in full for half its
     * retention. The latter also summarizes those past a quarter of their retention, so that they go in batches.
     */
    private static Transition summarizeDue(Transition applied) {
        CoordinatorState state = applied.state();
        TreePSet<Due> whole = state.table().retained();
        if (state.nodes().level() < ClusterNodes.SUMMARIES || whole.isEmpty()) {
            return applied;
        }
        Duration retention = state.policy().outcomeRetention();
        boolean tooMany = whole.size() >= MOST_WHOLE + MAX_SUMMARIZED_AT_ONCE;
        if (!tooMany && state.now().isBefore(whole.first().at().plus(part(retention, 2)))) {
            return applied;
        }
        Duration young = part(retention, 4);
        List<TransactionId> due = new ArrayList<>();
        for (Due next : whole) {
            boolean isYoung = state.now().isBefore(next.at().plus(young));
            if (due.size() == MAX_SUMMARIZED_AT_ONCE || (isYoung && !tooMany)) {
                break;
            }
            due.add(next.id());
        }
        return new Transition(state.withTable(state.table().summarized(due)), applied.reply(), applied.effects());
    }

    /** Equivalent to {@link Duration#dividedBy} without its decimal arithmetic, because this runs for every command. */
    private static Duration part(Duration whole, int of) {
        long rest = whole.getSeconds() % of * NANOS_OF_A_SECOND + whole.getNano();
        return Duration.ofSeconds(whole.getSeconds() / of, rest / of);
    }
}
