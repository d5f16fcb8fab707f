package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * All retained transactions, with indexes by deadline and retention. A persistent data structure: a snapshot writer or
 * a reader keeps its version while later entries are applied.
 *
 * @param byId the transactions kept in full, oldest id first
 * @param unfinished the active, committing and aborting transactions, except for active sagas without a turn to cancel: there may be very
 *     many of those for weeks, and scans of this index need none of them
 * @param activeSagas the number of active sagas
 * @param runningSagas the active sagas that are not suspended, by the start of their turn
 * @param deadlines the active transactions, by deadline
 * @param retained the finished transactions that may be summarized and forgotten, by the start of their retention
 * @param presumedAborts the transactions that may be forgotten but not summarized, by the start of their retention:
 *     unacknowledged aborts, and sagas that finished long after they began
 * @param summaries all other finished transactions
 * @param lostUntil a restore has lost the decisions of ids created up to this time; {@link LogTime#ZERO} if there was
 *     no restore
 */
public record TransactionTable(
        TreePMap<TransactionId, GlobalTransaction> byId,
        TreePSet<TransactionId> unfinished,
        int activeSagas,
        TreePSet<DueEntry> runningSagas,
        TreePSet<DueEntry> deadlines,
        TreePSet<DueEntry> retained,
        TreePSet<DueEntry> presumedAborts,
        Summaries summaries,
        LogTime lostUntil) {

    /**
     * The natural order as an explicit comparator, because every command searches these trees and the call through
     * {@link Comparable} costs more.
     */
    private static final Comparator<TransactionId> BY_AGE = TransactionId::compareTo;

    private static final Comparator<DueEntry> BY_TIME = DueEntry::compareTo;

    /** Changing this needs a new feature level, because replicas must agree. */
    private static final long OLD_SAGA_MILLIS = 3_600_000;

    static final TransactionTable EMPTY = of(Summaries.NONE, LogTime.ZERO);

    /** Creates a table that contains only summaries and the period lost by a restore. */
    static TransactionTable of(Summaries summaries, LogTime lostUntil) {
        return new TransactionTable(
                TreePMap.empty(BY_AGE),
                TreePSet.empty(BY_AGE),
                0,
                TreePSet.empty(BY_TIME),
                TreePSet.empty(BY_TIME),
                TreePSet.empty(BY_TIME),
                TreePSet.empty(BY_TIME),
                summaries,
                lostUntil);
    }

    /**
     * Returns this table with the full transactions of a snapshot. Builds the trees in bulk, because inserting a
     * million transactions one by one takes several times as long.
     *
     * @throws IllegalArgumentException if a transaction occurs twice
     */
    TransactionTable withTransactions(Iterable<GlobalTransaction> transactions) {
        TreeMap<TransactionId, GlobalTransaction> all = new TreeMap<>(BY_AGE);
        TreeSet<TransactionId> open = new TreeSet<>(BY_AGE);
        TreeSet<DueEntry> active = new TreeSet<>(BY_TIME);
        TreeSet<DueEntry> finished = new TreeSet<>(BY_TIME);
        TreeSet<DueEntry> aborting = new TreeSet<>(BY_TIME);
        TreeSet<DueEntry> running = new TreeSet<>(BY_TIME);
        int sagas = 0;
        for (GlobalTransaction transaction : transactions) {
            TransactionId id = transaction.id();
            if (all.put(id, transaction) != null || summaries.find(id) != null) {
                throw new IllegalArgumentException("I10: a transaction is remembered once");
            }
            IndexKeys keys = indexKeysOf(transaction);
            addIfPresent(open, keys.unfinished());
            sagas += keys.activeSagas();
            addIfPresent(running, keys.running());
            addIfPresent(active, keys.deadline());
            addIfPresent(finished, keys.retained());
            addIfPresent(aborting, keys.presumedAborts());
        }
        return new TransactionTable(
                TreePMap.fromSortedMap(all),
                TreePSet.fromSortedSet(open),
                sagas,
                TreePSet.fromSortedSet(running),
                TreePSet.fromSortedSet(active),
                TreePSet.fromSortedSet(finished),
                TreePSet.fromSortedSet(aborting),
                summaries,
                lostUntil);
    }

    /** Returns a table of only the decided transactions, for a restore that has lost everything else of that period. */
    TransactionTable decidedOnly(LogTime lost) {
        TransactionTable decided = of(summaries, lost);
        for (GlobalTransaction transaction : byId.values()) {
            if (transaction instanceof Decided) {
                decided = decided.put(transaction);
            }
        }
        return decided;
    }

    /** Whether a restore may have lost the decision of the id, provided that the id is not in this table. */
    boolean mayBeLost(TransactionId id) {
        return lostUntil.millis() > 0 && id.createdAtMillis() <= lostUntil.millis();
    }

    /** Returns the number of retained transactions, including finished ones. */
    public int size() {
        return byId.size() + summaries.size();
    }

    public @Nullable GlobalTransaction find(TransactionId id) {
        GlobalTransaction full = byId.get(id);
        return full == null ? summaries.find(id) : full;
    }

    /** Returns the active sagas that are not suspended, the one with the oldest turn first. */
    public List<Active> longestRunningSagas(int limit) {
        return runningSagas.stream()
                .limit(limit)
                .map(entry -> (Active) Objects.requireNonNull(byId.get(entry.id())))
                .toList();
    }

    /** Returns every transaction, full or summarized, that completed at or after {@code time}, in no defined order. */
    public Iterable<Finished> finishedSince(LogTime time) {
        return () -> Stream.concat(
                        byId.values().stream()
                                .filter(Finished.class::isInstance)
                                .map(Finished.class::cast),
                        summaries.completedSince(time))
                .filter(finished -> !finished.completedAt().isBefore(time))
                .iterator();
    }

    /**
     * Returns the newest summaries.
     *
     * @param before exclusive upper limit of the id, or null for no limit
     * @param createdUntil inclusive upper limit of the creation time
     * @param filter a filter, evaluated once for an outline that many summaries share
     * @param label the label to find, which the results then have; null for any
     */
    public List<Finished> newestSummaries(
            @Nullable TransactionId before,
            LogTime createdUntil,
            Predicate<Outline> filter,
            @Nullable Label label,
            int limit) {
        return summaries.newest(before == null ? null : PackedId.of(before), createdUntil, filter, label, limit);
    }

    TransactionTable put(GlobalTransaction transaction) {
        GlobalTransaction existing = byId.get(transaction.id());
        if (existing instanceof Decided before
                && !(transaction instanceof Decided after && after.decision() == before.decision())) {
            throw new IllegalStateException("I1: the decision of a transaction never changes (R2)");
        }
        if (existing == null && summaries.find(transaction.id()) != null) {
            throw new IllegalStateException("I17: a summarized transaction never changes");
        }
        return reindexed(byId.plus(transaction.id(), transaction), indexKeysOf(existing), indexKeysOf(transaction));
    }

    TransactionTable without(TransactionId id) {
        GlobalTransaction existing = byId.get(id);
        return existing == null ? this : reindexed(byId.minus(id), indexKeysOf(existing), IndexKeys.NONE);
    }

    /** Removes an unacknowledged abort from those that may be forgotten. Its retention starts when it has finished. */
    TransactionTable keptUntilFinished(TransactionId id) {
        return reindexed(
                byId, new IndexKeys(null, null, null, indexKeysOf(byId.get(id)).presumedAborts()), IndexKeys.NONE);
    }

    private TransactionTable reindexed(
            TreePMap<TransactionId, GlobalTransaction> changed, IndexKeys from, IndexKeys to) {
        return new TransactionTable(
                changed,
                reindexed(unfinished, from.unfinished(), to.unfinished()),
                activeSagas - from.activeSagas() + to.activeSagas(),
                reindexed(runningSagas, from.running(), to.running()),
                reindexed(deadlines, from.deadline(), to.deadline()),
                reindexed(retained, from.retained(), to.retained()),
                reindexed(presumedAborts, from.presumedAborts(), to.presumedAborts()),
                summaries,
                lostUntil);
    }

    /** Skips the update if the index entry is unchanged, as most are, because each update copies a path of the tree. */
    private static <T> TreePSet<T> reindexed(TreePSet<T> set, @Nullable T from, @Nullable T to) {
        if (Objects.equals(from, to)) {
            return set;
        }
        TreePSet<T> remaining = from == null ? set : set.minus(from);
        return to == null ? remaining : remaining.plus(to);
    }

    private static <T> void addIfPresent(Set<T> set, @Nullable T key) {
        if (key != null) {
            set.add(key);
        }
    }

    private TransactionTable withSummaries(Summaries changed) {
        return new TransactionTable(
                byId, unfinished, activeSagas, runningSagas, deadlines, retained, presumedAborts, changed, lostUntil);
    }

    /** Replaces these finished transactions with their summaries. */
    TransactionTable summarized(List<TransactionId> ids, boolean keepsAbortDetails) {
        TransactionTable remaining = this;
        List<Summary> added = new ArrayList<>(ids.size());
        for (TransactionId id : ids) {
            if (!(byId.get(id) instanceof Finished finished)) {
                throw new IllegalStateException("I17: only what has ended is summarized");
            }
            added.add(Summary.of(finished, keepsAbortDetails));
            remaining = remaining.without(id);
        }
        added.sort(null);
        TransactionTable summarized =
                remaining.withSummaries(summaries.plus(SharedOutlines.apply(summaries.blocks(), added)));
        for (TransactionId id : ids) {
            if (!matchesSummary(byId.get(id), summarized.find(id))) {
                throw new IllegalStateException("I17: a summary answers like the whole transaction (R2)");
            }
        }
        return summarized;
    }

    private static boolean matchesSummary(@Nullable GlobalTransaction full, @Nullable GlobalTransaction summary) {
        return full instanceof Finished before
                && summary instanceof Finished after
                && after.decision() == before.decision()
                && after.completedAt().equals(before.completedAt())
                && after.branches().all().size() == before.branches().all().size();
    }

    /** Returns a copy without the summary block that is due first. */
    TransactionTable withoutOldestSummaries() {
        SummaryBlock oldest = summaries.oldest();
        return oldest == null ? this : withSummaries(summaries.without(oldest));
    }

    /** Returns when the retention of a whole block starts, by the same rule as for one transaction. */
    LogTime retentionStart(SummaryBlock block) {
        LogTime endedAt =
                LogTime.max(new LogTime(block.lastCompletion()), block.last().createdAt());
        return LogTime.max(endedAt, lostUntil.isBefore(block.first().createdAt()) ? LogTime.ZERO : lostUntil);
    }

    /** A transaction's entry in each index, or null if it is not in that index. */
    private record IndexKeys(
            @Nullable TransactionId unfinished,
            @Nullable DueEntry deadline,
            @Nullable DueEntry retained,
            @Nullable DueEntry presumedAborts,
            @Nullable DueEntry running) {

        IndexKeys(
                @Nullable TransactionId unfinished,
                @Nullable DueEntry deadline,
                @Nullable DueEntry retained,
                @Nullable DueEntry presumedAborts) {
            this(unfinished, deadline, retained, presumedAborts, null);
        }

        static final IndexKeys NONE = new IndexKeys(null, null, null, null);

        /** Returns 1 for an active saga, and otherwise 0. */
        int activeSagas() {
            return running != null || (unfinished == null && deadline != null) ? 1 : 0;
        }
    }

    private IndexKeys indexKeysOf(@Nullable GlobalTransaction transaction) {
        if (transaction == null) {
            return IndexKeys.NONE;
        }
        DueEntry retention = retentionStart(transaction);
        TransactionId id = transaction.id();
        return switch (transaction) {
            case Active active ->
                new IndexKeys(
                        active.isSaga() && active.cancellation() == null ? null : id,
                        new DueEntry(active.dueAt(), id),
                        null,
                        null,
                        runningKeyOf(active));
            case Undelivered undelivered -> new IndexKeys(id, null, null, retention);
            case Finished finished ->
                isOldSaga(finished)
                        ? new IndexKeys(null, null, null, retention)
                        : new IndexKeys(null, null, retention, null);
        };
    }

    private static @Nullable DueEntry runningKeyOf(Active active) {
        Turn turn = active.isSaga() ? active.turn() : null;
        return turn == null || turn.suspended() ? null : new DueEntry(turn.since(), active.id());
    }

    /** Summaries are forgotten in blocks of adjacent ids, so a steady supply of old ids would keep old blocks for weeks. */
    private static boolean isOldSaga(Finished finished) {
        return finished.isSaga()
                && finished.completedAt().millis() - finished.id().createdAtMillis() > OLD_SAGA_MILLIS;
    }

    /**
     * Returns when the retention starts: {@link #defaultRetentionStart}, adjusted for a restore. For transactions from a
     * backup it starts at the restore, because no inquiry was possible in between. Their aborts are kept until they are
     * acknowledged, because a later inquiry would otherwise stay pending forever.
     */
    private @Nullable DueEntry retentionStart(GlobalTransaction transaction) {
        DueEntry dueEntry = defaultRetentionStart(transaction);
        if (dueEntry == null || !mayBeLost(transaction.id())) {
            return dueEntry;
        }
        return transaction instanceof Finished
                ? new DueEntry(LogTime.max(dueEntry.at(), lostUntil), dueEntry.id())
                : null;
    }

    /**
     * Returns when the retention starts, or null if the transaction must be kept. An unacknowledged commit is kept, and
     * so is a transaction that an operator resolved (R7). An unacknowledged abort may be forgotten: a later inquiry
     * returns abort, because the id is too old by then. The id's own timestamp counts too, because its creator's clock
     * may be ahead and a forgotten id must be too old to be decided again (I6).
     */
    private static @Nullable DueEntry defaultRetentionStart(GlobalTransaction transaction) {
        LogTime endedAt = switch (transaction) {
            case Active active -> null;
            case Committing committing -> null;
            // A presumed abort would cancel the open steps in any order (R16).
            case Aborting aborting ->
                aborting.branches().anyMatch(branch -> branch.isStep() && branch.isOpen())
                        ? null
                        : aborting.decidedAt();
            case Finished finished -> finished.completedAt();
        };
        if (endedAt == null || transaction.branches().anyResolved()) {
            return null;
        }
        LogTime created = new LogTime(transaction.id().createdAtMillis());
        return new DueEntry(LogTime.max(endedAt, created), transaction.id());
    }
}
