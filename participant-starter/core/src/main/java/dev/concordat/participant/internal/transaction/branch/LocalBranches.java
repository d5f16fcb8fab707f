package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Joined;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.LeftOut;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Lost;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Missing;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.RolledBack;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Voted;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.OutcomeMarker;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Opens the branches of one context's local transactions, and records how they end. Thread-safe: the registry is the lock. */
public final class LocalBranches {

    private final BranchRegistry registry;
    private final ParticipantName self;
    private final Map<BranchId, RegisteredBranch> branches;
    private final BranchLifecycle lifecycle;
    private final HeldBranches held;
    private final RolledBackWork rolledBackWork;
    private final RollbackOnlyCauses causes;
    private final Set<BranchId> joined = new LinkedHashSet<>();
    private boolean anyRefused;
    private int workCount;
    private int queryCount;
    private volatile boolean countsQueries;

    LocalBranches(
            BranchRegistry registry,
            ParticipantName self,
            Map<BranchId, RegisteredBranch> branches,
            BranchLifecycle lifecycle,
            HeldBranches held,
            RolledBackWork rolledBackWork,
            RollbackOnlyCauses causes) {
        this.registry = registry;
        this.self = self;
        this.branches = branches;
        this.lifecycle = lifecycle;
        this.held = held;
        this.rolledBackWork = rolledBackWork;
        this.causes = causes;
    }

    /** Assigns a branch id to a local transaction: the context's own branch first, then its children. */
    public BranchId open() {
        synchronized (registry) {
            return lifecycle.openLocal();
        }
    }

    /**
     * Assigns a branch id to a local transaction in one of several databases. The id ends with the database tag, so a
     * duplicated request that is routed to different databases yields two branches, and the caller lists only the one
     * whose response it received.
     */
    public BranchId openIn(String databaseTag) {
        synchronized (registry) {
            return lifecycle.openLocalIn(databaseTag);
        }
    }

    /**
     * Returns the untagged id that the caller assigned to this branch. The caller could not know the database, so it
     * may have aborted the branch under that id before the branch existed. Empty if this context generated the id.
     */
    public Optional<BranchId> callerAssignedId(BranchId branch, String databaseTag) {
        return registry.ownBranch().filter(name -> branch.value().equals(name.value() + "." + databaseTag));
    }

    /**
     * Records that a local transaction's statement was refused enlistment. If that transaction is rolled back, its work
     * counts as missing, as if it had been enlisted.
     */
    public void recordRefusedEnlistment() {
        synchronized (registry) {
            anyRefused = true;
            workCount++;
        }
    }

    /** Records the vote of a local transaction about which nothing else is known. */
    public void recordVote(BranchId branch, Vote vote) {
        recordVote(branch, vote, LocalWork.UNKNOWN, "it could not be prepared");
    }

    /**
     * Records the vote of a local transaction.
     *
     * @param cause the reason for the refusal; ignored for other votes
     */
    public void recordVote(BranchId branch, Vote vote, LocalWork work, String cause) {
        synchronized (registry) {
            if (vote == Vote.REFUSED) {
                lifecycle.close(branch, new Missing(work, AbortCode.VOTE_REFUSED, cause, true));
            } else {
                lifecycle.close(branch, new Voted(self, vote));
                rolledBackWork.clearRetriedBy(work);
            }
            if (vote == Vote.PREPARED) {
                workCount++;
            }
        }
    }

    /**
     * Records that a local transaction was abandoned after only reading. It does not count as missing work, and it may
     * outlive the global transaction.
     */
    public void recordReadOnlyClose(BranchId branch) {
        synchronized (registry) {
            if (!lifecycle.isSealed()) {
                recordVote(branch, Vote.READ_ONLY);
            }
        }
    }

    /**
     * Records that a local transaction ended and that its work is now part of a branch that this instance holds open.
     *
     * @param heldBranch id of the held branch: {@code branch} itself, or the id from an earlier call
     */
    public void recordJoin(BranchId branch, BranchId heldBranch, String instance, LocalWork work) {
        synchronized (registry) {
            if (joined.add(heldBranch) || branch.equals(heldBranch)) {
                lifecycle.close(branch, new Joined());
            } else {
                lifecycle.merge(branch);
            }
            rolledBackWork.clearRetriedBy(work);
            held.recordJoin(heldBranch, self, instance).ifPresent(causes::add);
            workCount++;
        }
    }

    /**
     * Records the receipt of this execution's work in a held branch, and returns whether the holder must count it. The initiator
     * runs only once, and a branch that the response does not list has kept nothing.
     */
    public boolean recordReceipt(BranchId heldBranch, long receipt) {
        synchronized (registry) {
            boolean counts = registry.ownBranch().isPresent() && held.contains(heldBranch);
            if (counts) {
                held.receipts().add(heldBranch, receipt);
            }
            return counts;
        }
    }

    /**
     * Records the vote of a branch that this process held open for this context.
     *
     * @param detail the reason for a refusal, or else the holder's sum of receipts
     * @param hasCalls whether incoming calls have left work in it
     */
    public void recordHeldVote(BranchId branch, Vote vote, @Nullable String detail, boolean hasCalls) {
        synchronized (registry) {
            held.receipts()
                    .forCommit(List.of(branch))
                    .findMismatch(branch, vote, detail)
                    .ifPresent(mismatch -> causes.add(AbortCode.LOST_CALL, mismatch));
            held.recordVote(branch, hasCalls);
            // A call to this service may have begun the branch, which then has the id of that call.
            if (branches.get(branch) instanceof Lost || lifecycle.isOpenCall(branch)) {
                held.recordLostCall();
            }
            lifecycle.setState(branch, new Voted(self, vote));
            if (vote == Vote.REFUSED) {
                causes.add(AbortCode.VOTE_REFUSED, "branch " + branch + " of " + self + " refused: " + detail);
            }
        }
    }

    /**
     * Like {@link #recordJoin}, for a statement outside a local transaction. Only the context's first work in the held branch
     * keeps its id, so that the number of statements is not limited.
     */
    public void recordStatement(BranchId branch, BranchId heldBranch, String instance) {
        synchronized (registry) {
            if (joined.contains(heldBranch) && !branch.equals(heldBranch)) {
                lifecycle.discard(branch);
                workCount++;
            } else {
                recordJoin(branch, heldBranch, instance, LocalWork.UNKNOWN);
            }
        }
    }

    /** Takes back the id of work that has left nothing to record. */
    public void discard(BranchId branch) {
        synchronized (registry) {
            lifecycle.discard(branch);
        }
    }

    /** Returns the first of these branches that this context reports as held. */
    public Optional<BranchId> firstHeld(List<BranchId> candidates) {
        synchronized (registry) {
            return candidates.stream().filter(held::contains).findFirst();
        }
    }

    /**
     * Adds an {@link OutcomeMarker}.
     *
     * @throws IllegalStateException if no branch can be added
     */
    public BranchId addMarker(String markerTag) {
        synchronized (registry) {
            BranchId marker = lifecycle.openLocalIn(markerTag);
            lifecycle.close(marker, new Voted(self, Vote.PREPARED));
            return marker;
        }
    }

    /** Records that the application rolled back a local transaction, so a global commit would lack its work. */
    public void recordRollback(BranchId branch, LocalWork work) {
        synchronized (registry) {
            if (!lifecycle.isSealed()) {
                lifecycle.close(branch, work.rollbackTolerated() ? new RolledBack() : Missing.rolledBack(work));
            }
        }
    }

    /** Like {@link #recordRollback(BranchId, LocalWork)}, for work that may have ended before it became a branch. */
    public void recordRollback(LocalWork work) {
        synchronized (registry) {
            if (!lifecycle.isSealed()) {
                rolledBackWork.add(work);
            }
        }
    }

    /** Records a local branch whose work failed and may have left something behind, so that it must receive an abort. */
    public void recordFailure(BranchId branch, LocalWork work) {
        synchronized (registry) {
            if (!lifecycle.isSealed()) {
                lifecycle.close(
                        branch,
                        work.rollbackTolerated()
                                ? new LeftOut(self)
                                : new Missing(work, AbortCode.ROLLED_BACK, work.definition() + " failed", true));
            }
        }
    }

    /** Opens a branch again after {@link #recordFailure}, for another attempt at its work. */
    public void reopen(BranchId branch) {
        synchronized (registry) {
            lifecycle.reopen(branch);
        }
    }

    /**
     * Lets the transaction commit without a branch that has failed, unless it was reopened. A step is cancelled because it has no
     * vote. Any other branch is listed as read-only: its inquiry then returns abort, and is not taken for a lost write.
     */
    public void markReplaced(BranchId branch) {
        synchronized (registry) {
            RegisteredBranch state = branches.get(branch);
            if (!lifecycle.isSealed() && (state instanceof Missing || state instanceof LeftOut)) {
                branches.put(branch, StepIds.isStep(branch) ? new LeftOut(self) : new Voted(self, Vote.READ_ONLY));
            }
        }
    }

    /** Records the commit of a local transaction that may not have become a branch. */
    public void recordCommit(LocalWork work) {
        synchronized (registry) {
            if (!lifecycle.isSealed()) {
                rolledBackWork.clearRetriedBy(work);
            }
        }
    }

    /** Records a human-readable problem, which is added to the abort message if work is missing at the end. */
    public void recordProblem(String problem) {
        synchronized (registry) {
            rolledBackWork.recordProblem(problem);
        }
    }

    /** Whether there is rolled-back work that a later retry may still replace. */
    public boolean hasMissingWork() {
        synchronized (registry) {
            return !rolledBackWork.isEmpty();
        }
    }

    /** Whether successful work must be identified, because it may be the retry of a rolled-back or refused attempt. */
    public boolean awaitsRetry() {
        synchronized (registry) {
            return rolledBackWork.awaitsRetry();
        }
    }

    /** Returns this context's local branches that are prepared. */
    public List<BranchId> prepared() {
        synchronized (registry) {
            return lifecycle.prepared().stream()
                    .filter(branch -> !OutcomeMarker.isMarker(branch))
                    .toList();
        }
    }

    /** Makes local transactions find out whether they have only read, which may cost round trips. */
    public void countQueries() {
        countsQueries = true;
    }

    public boolean countsQueries() {
        return countsQueries;
    }

    /** Records that a local transaction that was just prepared or joined has only read. */
    public void recordQuery() {
        synchronized (registry) {
            queryCount++;
        }
    }

    /** Whether all of the registry's {@linkplain BranchRegistry#workCount work}, if any, has only read. */
    public boolean hasOnlyQueries() {
        synchronized (registry) {
            return registry.workCount() == queryCount;
        }
    }

    /** Whether a statement was refused enlistment. The caller holds the lock. */
    boolean wasAnyRefused() {
        return anyRefused;
    }

    /** The caller holds the lock. */
    int workCount() {
        return workCount;
    }
}
