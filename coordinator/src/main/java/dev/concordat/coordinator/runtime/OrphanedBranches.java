package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.internal.TurnPrefix;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts, logs and remembers the branches that their committed transaction does not list, and that are therefore rolled back.
 * Only their inquiries reveal them. Failed calls and retries leave them too, so they are no hazard. The API and the metrics call
 * them <em>unlisted</em>.
 *
 * <p>The data is in memory, bounded, and for operators only. Thread-safe.
 */
public final class OrphanedBranches {

    static final int CAPACITY = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(OrphanedBranches.class);
    private static final long INTERVAL_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final int LINES_PER_INTERVAL = 20;

    /** An outcome marker stores nothing, so nothing is rolled back with it. */
    private static final Pattern MARKER = Pattern.compile(".*\\.00[^.]*");

    private final InstantSource clock;
    private final SequencedSet<UnlistedBranch> known = new LinkedHashSet<>();
    private long count;
    private long additions;
    private long interval;
    private int lines;

    /** A branch that a commit omitted. The participant is absent if the inquiry did not name it. */
    public record UnlistedBranch(
            String transaction, String branch, @Nullable String participant) {}

    /**
     * The branches that were added after a position, oldest first.
     *
     * @param position where to continue
     */
    record Batch(List<UnlistedBranch> branches, long position) {}

    OrphanedBranches(InstantSource clock) {
        this.clock = clock;
    }

    /** Records the inquiries of one request, with a state that is at least as recent as their outcomes. */
    void record(List<BranchInquiry> inquiries, CoordinatorState state) {
        for (BranchInquiry inquiry : inquiries) {
            if (isUnlisted(inquiry, state) && recordAndMayLog(inquiry)) {
                LOG.warn(
                        "A branch is rolled back because its transaction committed without it. Unless its call failed"
                                + " or was retried, a write is lost: check that the initiator lists every branch of"
                                + " each Concordat-Branches header, and that no proxy or HTTP client drops a response,"
                                + " transaction={}, branch={}, participant={}",
                        inquiry.transaction(),
                        inquiry.branch(),
                        inquiry.participant());
            }
        }
    }

    private static boolean isUnlisted(BranchInquiry inquiry, CoordinatorState state) {
        if (!(state.table().find(inquiry.transaction()) instanceof Decided decided)
                || decided.decision() != Decision.COMMIT) {
            return false;
        }
        Branch listed = decided.branches().find(inquiry.branch());
        return listed == null
                ? !isOfCancelledTurn(decided, inquiry.branch())
                : inquiry.participant() != null && !listed.participant().equals(inquiry.participant());
    }

    /** A saga has no branch of such a turn. A turn that it has kept enlists a step or a guard before its work. */
    private static boolean isOfCancelledTurn(Decided decided, BranchId branch) {
        int turn = TurnPrefix.turnOf(branch);
        return decided.isSaga()
                && turn > 0
                && !decided.branches().anyMatch(kept -> TurnPrefix.turnOf(kept.id()) == turn);
    }

    private synchronized boolean recordAndMayLog(BranchInquiry inquiry) {
        count++;
        UnlistedBranch branch = new UnlistedBranch(
                inquiry.transaction().value(), inquiry.branch().value(), Objects.toString(inquiry.participant(), null));
        if (MARKER.matcher(branch.branch()).matches() || !add(branch)) {
            return false;
        }
        long current = clock.millis() / INTERVAL_MILLIS;
        lines = current == interval ? lines + 1 : 1;
        interval = current;
        return lines <= LINES_PER_INTERVAL;
    }

    /** Remembers a branch, in place of the oldest if necessary, and returns whether it is new. */
    synchronized boolean add(UnlistedBranch branch) {
        if (!known.add(branch)) {
            return false;
        }
        additions++;
        if (known.size() > CAPACITY) {
            known.removeFirst();
        }
        return true;
    }

    synchronized List<UnlistedBranch> of(String transaction) {
        return known.stream()
                .filter(branch -> branch.transaction().equals(transaction))
                .toList();
    }

    /** Returns at most {@code limit} branches. The position of the first call is 0. */
    synchronized Batch after(long position, int limit) {
        long evicted = additions - known.size();
        long start = Math.max(position, evicted);
        return start == additions
                ? new Batch(List.of(), start)
                : new Batch(
                        known.stream().skip(start - evicted).limit(limit).toList(), Math.min(start + limit, additions));
    }

    /** Returns the number of such inquiries at this node since its start. */
    public synchronized long count() {
        return count;
    }
}
