package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state, which results from applying the log. {@link Protocol} computes the next state. Immutable, so
 * any thread may keep and read any version.
 *
 * @param policy the active limits
 * @param now log time, the largest applied timestamp
 * @param horizon unknown ids created before this time count as forgotten. Only a rewind moves it back, not
 *     a longer {@code max-lifetime}
 * @param table the transactions
 * @param directory the participants' instances
 * @param nodes the coordinator nodes and the active feature level
 * @param locks the locks and their waiters
 * @param documents the state of features that have no rules in the state machine
 * @param closed unknown ids created in these periods count as forgotten too
 * @param actions the latest operator actions
 */
public record CoordinatorState(
        Policy policy,
        LogTime now,
        LogTime horizon,
        TransactionTable table,
        InstanceDirectory directory,
        ClusterNodes nodes,
        LockTable locks,
        DocumentTable documents,
        List<ClosedPeriod> closed,
        RecentActions actions) {

    public CoordinatorState {
        if (now.isBefore(horizon)) {
            throw new IllegalArgumentException("I4: the horizon is never ahead of log time");
        }
    }

    public static CoordinatorState empty() {
        return new CoordinatorState(
                Policy.DEFAULT,
                LogTime.ZERO,
                LogTime.ZERO,
                TransactionTable.EMPTY,
                InstanceDirectory.EMPTY,
                ClusterNodes.NONE,
                LockTable.UNUSED,
                DocumentTable.EMPTY,
                List.of(),
                RecentActions.NONE);
    }

    /** Rebuilds the state from the contents of a snapshot, except for its locks and documents. */
    public static CoordinatorState restore(
            Policy policy,
            LogTime now,
            LogTime horizon,
            LogTime lostUntil,
            ClusterNodes nodes,
            Iterable<GlobalTransaction> transactions,
            List<SummaryBlock> summaries,
            Iterable<Instance> instances,
            Map<ParticipantName, Outage> outages) {
        TransactionTable table =
                TransactionTable.of(Summaries.of(summaries), lostUntil).withTransactions(transactions);
        InstanceDirectory directory = InstanceDirectory.EMPTY;
        for (Instance instance : instances) {
            directory = directory.with(instance);
        }
        for (Map.Entry<ParticipantName, Outage> outage : outages.entrySet()) {
            directory = directory.with(outage.getKey(), outage.getValue());
        }
        return new CoordinatorState(
                policy,
                now,
                horizon,
                table,
                directory,
                nodes,
                LockTable.UNUSED,
                DocumentTable.EMPTY,
                List.of(),
                RecentActions.NONE);
    }

    /**
     * Returns the initial state of a cluster restored from a backup of this state. Decisions made after the backup are
     * lost, so no outcome is presumed for an id created up to {@code lostUntil} unless this state has its decision.
     * Active transactions are dropped, and those ids can never be decided again (R6).
     *
     * @param lostUntil the latest creation time of any id that the lost cluster may have decided
     */
    public CoordinatorState restoredFromBackup(LogTime lostUntil) {
        LogTime lost = LogTime.max(table.lostUntil(), lostUntil);
        TransactionTable decided = table.decidedOnly(lost);
        return withTable(decided).withNodes(nodes.withoutNodes()).withRestoredLocks(locks.restored(decided));
    }

    /** Whether the id counts as forgotten: too old, unknown, and not {@linkplain #isLost lost}. */
    public boolean isForgotten(TransactionId id) {
        return table.find(id) == null && isClosed(id) && !isLost(id);
    }

    /** Whether the id is unknown and its decision may have been lost, in a restore or with an earlier log. */
    public boolean isLost(TransactionId id) {
        return isLostInRestore(id) || LogStart.isPrecededBy(this, id);
    }

    /** Whether the id is unknown and a restore may have lost its decision. */
    public boolean isLostInRestore(TransactionId id) {
        return table.find(id) == null && table.mayBeLost(id);
    }

    private boolean isClosed(TransactionId id) {
        LogTime created = new LogTime(id.createdAtMillis());
        return isTooOld(created) || (!closed.isEmpty() && closed.stream().anyMatch(period -> period.contains(created)));
    }

    /** I6: an unknown id of this age is never decided again, so only ids of this age may be forgotten. */
    boolean isTooOld(TransactionId id) {
        return isTooOld(new LogTime(id.createdAtMillis()));
    }

    boolean isTooOld(LogTime created) {
        return created.isBefore(horizon);
    }

    /**
     * Returns the outcome of a branch as far as it follows from this state without a new log entry: the decided commit
     * or abort, abort if the id is too old to be decided, and otherwise {@code pending}.
     *
     * @param participant the branch's participant, or null if unknown, which matches any participant
     */
    public Outcome outcomeOf(TransactionId id, BranchId branch, @Nullable ParticipantName participant) {
        GlobalTransaction existing = table.find(id);
        if (existing != null) {
            return InquiryRules.outcomeOf(this, existing, branch, participant);
        }
        return isForgotten(id) ? Outcome.ABORT : Outcome.PENDING;
    }

    /** Returns the active transactions whose deadline has passed at {@code time}, the most overdue first. */
    public List<TransactionId> expiredAt(LogTime time, int limit) {
        return table.deadlines().stream()
                .takeWhile(entry -> !time.isBefore(entry.at()))
                .limit(limit)
                .map(DueEntry::id)
                .toList();
    }

    /** Counts the outstanding deliveries. */
    public long countOutstanding() {
        long count = 0;
        for (TransactionId id : table.unfinished()) {
            Undelivered undelivered = Undelivered.partOf(table.find(id));
            if (undelivered != null) {
                for (Branch branch : undelivered.branches().all()) {
                    count += branch.awaitsDelivery() ? 1 : 0;
                }
            }
        }
        return count;
    }

    /** Returns this state with log time advanced to {@code timestamp}, unless it is later already. */
    CoordinatorState advancedTo(LogTime timestamp) {
        return with(policy, LogTime.max(now, timestamp));
    }

    CoordinatorState withPolicy(Policy newPolicy) {
        return with(newPolicy, now);
    }

    private CoordinatorState with(Policy newPolicy, LogTime newTime) {
        LogTime newHorizon = LogTime.max(horizon, newTime.minus(newPolicy.maxLifetime()));
        return new CoordinatorState(
                newPolicy, newTime, newHorizon, table, directory, nodes, locks, documents, closed, actions);
    }

    CoordinatorState withDirectory(InstanceDirectory changed) {
        return new CoordinatorState(policy, now, horizon, table, changed, nodes, locks, documents, closed, actions);
    }

    CoordinatorState withNodes(ClusterNodes changed) {
        return new CoordinatorState(policy, now, horizon, table, directory, changed, locks, documents, closed, actions);
    }

    /** Adds the locks of a snapshot or a backup. */
    public CoordinatorState withRestoredLocks(LockTable restored) {
        return RetentionRules.keepHolders(withLocks(restored));
    }

    public CoordinatorState withLocks(LockTable changed) {
        return new CoordinatorState(policy, now, horizon, table, directory, nodes, changed, documents, closed, actions);
    }

    public CoordinatorState withDocuments(DocumentTable changed) {
        return new CoordinatorState(policy, now, horizon, table, directory, nodes, locks, changed, closed, actions);
    }

    /** Adds the closed periods of a snapshot. */
    public CoordinatorState withClosed(List<ClosedPeriod> periods) {
        return new CoordinatorState(policy, now, horizon, table, directory, nodes, locks, documents, periods, actions);
    }

    public CoordinatorState withActions(RecentActions changed) {
        return new CoordinatorState(policy, now, horizon, table, directory, nodes, locks, documents, closed, changed);
    }

    CoordinatorState withTable(TransactionTable changed) {
        return new CoordinatorState(policy, now, horizon, changed, directory, nodes, locks, documents, closed, actions);
    }

    @Nullable
    GlobalTransaction find(TransactionId id) {
        return table.find(id);
    }

    /** Returns why an id that is not in the table cannot be decided, or null if it can. */
    @Nullable
    Rejection refusalOfUnknown(TransactionId id) {
        if (table.mayBeLost(id)) {
            return new Rejection.OutcomeLost(id, table.lostUntil());
        }
        if (isClosed(id)) {
            return new Rejection.OutcomeForgotten(id);
        }
        if (now.plus(Limits.MAX_AHEAD).millis() < id.createdAtMillis()) {
            return new Rejection.IdFromTheFuture(id);
        }
        return null;
    }

    /** Rejects a command that needs a known transaction. */
    Transition rejectedAsUnknown(TransactionId id) {
        Rejection refusal = refusalOfUnknown(id);
        return rejected(refusal == null ? new Rejection.TransactionUnknown(id) : refusal);
    }

    Transition rejected(Rejection rejection) {
        return new Transition(this, new Reply.Rejected(rejection), List.of());
    }

    Transition withoutResult() {
        return new Transition(this, new Reply.NoResult(), List.of());
    }

    Transition unchanged(GlobalTransaction transaction) {
        return new Transition(this, new Reply.Accepted(transaction, false), List.of());
    }

    Transition stored(GlobalTransaction transaction, List<Effect> effects) {
        return new Transition(withTable(table.put(transaction)), new Reply.Accepted(transaction, true), effects);
    }
}
