package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.LeftOut;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Lost;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Responded;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Voted;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Opens the branches of one context's outgoing calls, and records their responses. Thread-safe: the registry is the lock. */
public final class CallBranches {

    private final BranchRegistry registry;
    private final BranchLifecycle lifecycle;
    private final Map<BranchId, RegisteredBranch> branches;
    private final HeldBranches held;
    private final RollbackOnlyCauses causes;
    private final boolean toleratesLostCalls;
    private final List<BranchId> withUnnamedBranches = new ArrayList<>();
    private final Map<BranchId, String> unobservedWrites = new LinkedHashMap<>();
    private final Set<BranchId> withWork = new LinkedHashSet<>();
    private final Set<BranchId> failed = new LinkedHashSet<>();
    private final Set<BranchId> unconnected = new LinkedHashSet<>();
    private int workCount;
    private int callsBack;
    private int unanswered;
    private boolean mayHaveUnnamedBranches;
    private boolean anyLost;
    private volatile boolean anyOpened;
    private volatile boolean anyFailed;
    private volatile boolean anyUndone;

    /** Takes the registry's own parts, which it updates. */
    CallBranches(
            BranchRegistry registry,
            BranchLifecycle lifecycle,
            Map<BranchId, RegisteredBranch> branches,
            HeldBranches held,
            RollbackOnlyCauses causes,
            boolean toleratesLostCalls) {
        this.registry = registry;
        this.lifecycle = lifecycle;
        this.branches = branches;
        this.held = held;
        this.causes = causes;
        this.toleratesLostCalls = toleratesLostCalls;
    }

    /** Assigns a branch id to a call to another participant. */
    public BranchId open() {
        synchronized (registry) {
            registry.requireTwoPhaseCommit();
            anyOpened = true;
            BranchId call = lifecycle.openCall();
            unanswered++;
            return call;
        }
    }

    public boolean wasAnyOpened() {
        return anyOpened;
    }

    /** Whether a call has returned an error response, or could not connect. */
    public boolean hasAnyFailed() {
        return anyFailed;
    }

    /** Records that the callee of a failed call has undone work. */
    public void markUndone() {
        anyUndone = true;
    }

    boolean wasAnyUndone() {
        return anyUndone;
    }

    /** Returns how often a successful response has reported work in a branch that this service holds. */
    public int callBackCount() {
        synchronized (registry) {
            return callsBack;
        }
    }

    /** Whether this branch id belongs to a call that is still in flight. */
    public boolean isOpen(BranchId branch) {
        synchronized (registry) {
            return lifecycle.isOpenCall(branch);
        }
    }

    /** Whether at most one call has no response yet. */
    public boolean hasNoConcurrentCalls() {
        synchronized (registry) {
            return unanswered <= 1;
        }
    }

    /** Whether a call that has ended may have left a held branch which no successful response has named. */
    public boolean mayHaveUnknownHolders() {
        synchronized (registry) {
            return anyLost || mayHaveUnnamedBranches || held.hasFailedWork();
        }
    }

    /** Whether this call has received an error response, or could not connect. */
    public boolean hasFailed(BranchId call) {
        synchronized (registry) {
            return failed.contains(call);
        }
    }

    /** Whether this call has succeeded with work. The caller holds the lock. */
    boolean hasWork(BranchId call) {
        return withWork.contains(call);
    }

    /** Returns whether a different request may have written in this branch, and remembers this one if it may. */
    public boolean followsAnotherWrite(BranchId branch, String request, boolean mayWrite) {
        synchronized (registry) {
            String earlier = mayWrite ? unobservedWrites.put(branch, request) : unobservedWrites.get(branch);
            return earlier != null && !earlier.equals(request);
        }
    }

    /** Records a successful response without receipts. */
    public void recordResponse(BranchId call, BranchesHeader header) {
        recordResponse(call, header, Map.of());
    }

    /**
     * Records the branches and the sums of receipts that a successful response reported.
     *
     * @throws IllegalArgumentException if one of them is neither the call's branch nor nested under it
     */
    public void recordResponse(BranchId call, BranchesHeader header, Map<BranchId, Long> receipts) {
        recordResponse(call, header, receipts, null);
    }

    /** Also takes the callee's {@linkplain AbortCause#sentence sentence} for a refusal in the header. */
    public void recordResponse(
            BranchId call, BranchesHeader header, Map<BranchId, Long> receipts, @Nullable String refusal) {
        synchronized (registry) {
            close(call, header);
            held.receipts().accept(header, receipts);
            int writers = recordSuccess(call, header, refusal);
            workCount += writers;
            if (writers > 0) {
                withWork.add(call);
            }
            Receipts.findUnlisted(header, receipts)
                    .ifPresent(unlisted -> causes.add(AbortCode.MALFORMED_ANSWER, unlisted));
        }
    }

    /**
     * Records an error response. The call contributes no work: its branches are left out of a commit, regardless of
     * their votes.
     *
     * @throws IllegalArgumentException if one of them is neither the call's branch nor nested under it
     */
    public void recordErrorResponse(BranchId call, BranchesHeader header) {
        synchronized (registry) {
            close(call, header);
            anyFailed = true;
            recordFailure(call, header);
            failed.add(call);
            causes.addIfTryRemains(header);
            // A callee that has taken a lock sends the same notice as one that has lost a call.
            if (header.branches().stream().anyMatch(Entry::isLeftOut)
                    && header.branches().stream().noneMatch(Entry::isLocked)) {
                withUnnamedBranches.add(call);
            }
        }
    }

    /** Records a call whose response is not needed, such as a hedged attempt that lost. A commit leaves its work out. */
    public void recordAbandoned(BranchId call, @Nullable ParticipantName participant) {
        synchronized (registry) {
            if (!lifecycle.isSealed()) {
                lifecycle.close(call, new Lost(participant, true));
                anyLost = true;
            }
        }
    }

    /** Records that a call ended without a usable response. */
    public void recordLost(BranchId call, @Nullable ParticipantName participant, String detail) {
        recordLost(call, participant, detail, null);
    }

    /** Also takes the {@link AbortCause#summary}. */
    public void recordLost(
            BranchId call, @Nullable ParticipantName participant, String detail, @Nullable String summary) {
        synchronized (registry) {
            if (lifecycle.isSealed()) {
                return;
            }
            lifecycle.close(call, new Lost(participant, false));
            anyLost = true;
            if (!toleratesLostCalls) {
                causes.add(new AbortCause(AbortCode.LOST_CALL, detail, summary));
            }
        }
    }

    /**
     * Records a call that has failed because its client could not connect. A hidden earlier attempt may have been delivered, so a
     * commit leaves the call's branches out, and relies on the receipts of the held ones.
     */
    public void recordUnconnected(BranchId call, @Nullable ParticipantName participant) {
        synchronized (registry) {
            if (lifecycle.isSealed()) {
                return;
            }
            recordAbandoned(call, participant);
            anyFailed = true;
            failed.add(call);
            unconnected.add(call);
            held.recordUnconnectedCall();
        }
    }

    /** The caller holds the lock. */
    boolean isUnconnected(BranchId call) {
        return unconnected.contains(call);
    }

    /** Returns the lost and the failed calls, also nested ones, whose branches may not all have been reported. */
    public List<BranchId> incomplete() {
        synchronized (registry) {
            List<BranchId> calls = new ArrayList<>(withUnnamedBranches);
            branches.forEach((branch, state) -> {
                if (state instanceof Lost || (state instanceof LeftOut && !StepIds.isStep(branch))) {
                    calls.add(branch);
                }
            });
            return calls;
        }
    }

    /**
     * Records that a call failed for the application after {@link #recordResponse}. It counts as lost, because the application
     * may or may not rely on its work. A commit that tolerates this leaves its branches out, which is impossible for held ones and saga steps.
     */
    public void recordDiscarded(BranchesHeader header, String detail, String summary) {
        synchronized (registry) {
            if (lifecycle.isSealed()) {
                return;
            }
            for (Entry entry : header.branches()) {
                if (entry.vote() == Vote.PREPARED) {
                    lifecycle.setState(entry.branch(), new LeftOut(entry.participant()));
                }
            }
            if (toleratesLostCalls) {
                causes.addIfTryRemains(header);
            }
            if (!toleratesLostCalls
                    || header.branches().stream()
                            .anyMatch(entry -> entry.vote() == null || StepIds.isStep(entry.branch()))) {
                causes.add(new AbortCause(AbortCode.LOST_CALL, detail, summary));
            }
        }
    }

    private void close(BranchId call, BranchesHeader header) {
        requireNestedIn(call, header);
        lifecycle.close(call, new Responded());
        unanswered--;
        if (header.branches().stream().anyMatch(Entry::isLocked)) {
            registry.markLocked();
        }
    }

    /** Records the entries of a successful response, and returns how many of them did more than read. */
    private int recordSuccess(BranchId call, BranchesHeader header, @Nullable String refusal) {
        int writers = 0;
        for (Entry entry : header.branches()) {
            if (entry.isLeftOut()) {
                mayHaveUnnamedBranches = true;
                continue;
            }
            if (entry.isLocked() || held.recordNotice(call, entry)) {
                continue;
            }
            Vote vote = entry.vote();
            writers += vote == Vote.READ_ONLY ? 0 : 1;
            if (vote == null) {
                held.recordSuccess(entry).ifPresent(causes::add);
                callsBack += entry.participant().equals(registry.participant()) ? 1 : 0;
                continue;
            }
            lifecycle.setState(entry.branch(), new Voted(entry.participant(), vote));
            if (vote == Vote.REFUSED) {
                causes.add(new AbortCause(
                        AbortCode.VOTE_REFUSED,
                        "branch " + entry.branch() + " of " + entry.participant() + " refused"
                                + (entry.cause() == null ? "" : ": " + entry.cause()),
                        refusal == null ? entry.participant() + " refused to commit" : refusal));
            }
        }
        return writers;
    }

    /** Records the entries of an error response, which a commit leaves out. */
    private void recordFailure(BranchId call, BranchesHeader header) {
        for (Entry entry : header.branches()) {
            mayHaveUnnamedBranches |= entry.isLeftOut();
            held.recordNotice(call, entry);
            if (entry.vote() == null) {
                held.recordFailure(entry).ifPresent(causes::add);
            } else if (entry.vote() != Vote.READ_ONLY) {
                lifecycle.setState(entry.branch(), new LeftOut(entry.participant()));
            }
        }
    }

    /** Whether a callee reported that prepared branches may exist which it does not name. The caller holds the lock. */
    boolean mayHaveUnnamedBranches() {
        return mayHaveUnnamedBranches;
    }

    /** The caller holds the lock. */
    int workCount() {
        return workCount;
    }

    private static void requireNestedIn(BranchId call, BranchesHeader header) {
        for (Entry entry : header.branches()) {
            String name = entry.branch().value();
            // A held branch keeps the id of the call that began it, which may be an earlier call.
            boolean nested = name.equals(call.value()) || name.startsWith(call.value() + ".");
            if (entry.vote() != null && !nested) {
                throw new IllegalArgumentException("branch " + name + " is not part of the call " + call);
            }
        }
    }
}
