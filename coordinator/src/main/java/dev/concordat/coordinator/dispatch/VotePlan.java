package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Requests the votes of one target's branches until all have voted, the target is unreachable, or the round times out.
 * It takes the result of a call and returns the next step. Pure except for its own fields and the circuits; not
 * thread-safe.
 *
 * <p>An instance that holds branches open is retried for a shorter time than a participant. Another instance of a
 * participant may be about to start, but a restarted instance has lost the branches that it held.
 */
final class VotePlan {

    private static final Duration FIRST_WAIT = Duration.ofMillis(50);
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);

    /** How long a specific instance is retried, from the start of the first call that did not reach it. */
    static final Duration HOLDER_GONE_AFTER = Duration.ofMillis(500);

    /** The minimum timeout of a call to a specific instance, even if its lease is about to expire. */
    private static final Duration SHORTEST_CALL = Duration.ofSeconds(1);

    /** The next step to execute. */
    sealed interface Step {

        /** Request these votes; {@link #ended} or {@link #broken} must follow. */
        record Post(String base, @Nullable String instance, List<BranchKey> branches, Duration within)
                implements Step {}

        record Pause(long nanos) implements Step {}

        /** Finished: the target is unreachable. */
        record Unreachable(VoteEvent.Unreachable news) implements Step {}

        /** Finished: all branches have voted, or the round timed out. */
        record Over() implements Step {}
    }

    private final TransactionId id;
    private final Target target;
    private final List<BranchId> open;
    private final long end;
    private final DispatchSettings settings;
    private final Circuits circuits;
    private final Rotation rotation;
    private final long patience;
    private long askedAt;
    private long waitNanos = FIRST_WAIT.toNanos();
    private long pause;
    private int failedInARow;
    private @Nullable Long unreachedSince;
    private @Nullable String outOfReach;

    /**
     * Creates the plan for one target.
     *
     * @param end the deadline, on the monotonic clock that the other methods use
     */
    VotePlan(
            TransactionId id,
            Target target,
            List<BranchId> asked,
            long end,
            DispatchSettings settings,
            Circuits circuits,
            Rotation rotation) {
        this.id = id;
        this.target = target;
        this.open = new ArrayList<>(asked);
        this.end = end;
        this.settings = settings;
        this.circuits = circuits;
        this.rotation = rotation;
        long nanos = settings.unreachableAfter().toNanos();
        this.patience = target.instance() == null ? nanos : Math.min(nanos, HOLDER_GONE_AFTER.toNanos());
    }

    /**
     * Returns the next step.
     *
     * @param state the state in which the target's instances are looked up
     */
    Step next(CoordinatorState state, long nanos, long now) {
        while (true) {
            if (outOfReach != null) {
                return new Step.Unreachable(new VoteEvent.Unreachable(target, outOfReach));
            }
            if (open.isEmpty() || end - nanos <= 0) {
                return new Step.Over();
            }
            if (pause > 0) {
                long nap = Math.min(pause, end - nanos);
                pause = 0;
                return new Step.Pause(nap);
            }
            askedAt = nanos;
            String base = rotation.next(state, now);
            if (base == null) {
                notTried(target.instance() == null ? "no instance is registered" : "it has no lease", state, nanos);
            } else if (!circuits.tryAcquire(target)) {
                notTried("its circuit is open", state, nanos);
            } else {
                return new Step.Post(base, target.instance(), batch(), within(state, end - nanos));
            }
        }
    }

    /**
     * Returns a call's timeout. An unresponsive instance is unreachable once its lease expires, even if the round has
     * time left.
     */
    private Duration within(CoordinatorState state, long left) {
        Instance one =
                target.instance() == null ? null : state.directory().find(target.participant(), target.instance());
        if (one == null) {
            return Duration.ofNanos(left);
        }
        Duration lease =
                Duration.ofMillis(one.expiresAt().millis() - state.now().millis());
        Duration bound = lease.compareTo(SHORTEST_CALL) < 0 ? SHORTEST_CALL : lease;
        return Duration.ofNanos(Math.min(left, bound.toNanos()));
    }

    private List<BranchKey> batch() {
        return open.stream()
                .limit(settings.maxBatch())
                .map(branch -> new BranchKey(id, branch))
                .toList();
    }

    private void notTried(String why, CoordinatorState state, long nanos) {
        unreached(why, nanos);
        rest(true, state, nanos);
    }

    /** Records that the call failed for a reason that implies nothing about the target. */
    void broken() {
        circuits.release(target);
    }

    /**
     * Records the result of a call.
     *
     * @return the votes in the response
     */
    List<VoteEvent.Voted> ended(Step.Post post, CallResult result, CoordinatorState state, long nanos, long now) {
        judge(post.base(), result, now);
        List<VoteEvent.Voted> voted = List.of();
        if (result instanceof CallResult.Answered answered) {
            voted = count(answered);
        } else if (result instanceof CallResult.NotReached unreached) {
            unreached(unreached.why(), nanos);
        }
        rest(!(result instanceof CallResult.Answered), state, nanos);
        return voted;
    }

    /**
     * Updates the circuit and the rotation. A timeout does not count against the circuit: preparing can be slow, and
     * must not delay the delivery of decisions.
     */
    private void judge(String base, CallResult result, long now) {
        switch (result) {
            case CallResult.Answered answered -> {
                circuits.reached(target);
                rotation.worked(base);
                unreachedSince = null;
            }
            case CallResult.Unusable unusable -> {
                circuits.release(target);
                unreachedSince = null;
            }
            case CallResult.NoAnswer silence -> {
                circuits.release(target);
                rotation.failed(base, now);
                unreachedSince = null;
            }
            case CallResult.NotReached unreached -> {
                circuits.notReached(target);
                rotation.failed(base, now);
            }
            case CallResult.NotCalled here -> circuits.release(target);
        }
    }

    private void unreached(String why, long nanos) {
        if (unreachedSince == null) {
            unreachedSince = target.instance() == null ? nanos : askedAt;
        }
        if (nanos - unreachedSince >= patience) {
            outOfReach = target.instance() == null ? why : "instance " + target.instance() + ": " + why;
        }
    }

    private List<VoteEvent.Voted> count(CallResult.Answered answered) {
        List<BranchKey> keys =
                open.stream().map(branch -> new BranchKey(id, branch)).toList();
        List<VoteEvent.Voted> voted = new ArrayList<>();
        for (Map.Entry<BranchKey, BranchResult> found :
                ResultIndex.of(keys, answered.results()).entrySet()) {
            Vote vote = vote(found.getValue());
            if (vote != null) {
                BranchId branch = found.getKey().branch();
                open.remove(branch);
                voted.add(new VoteEvent.Voted(branch, vote, found.getValue().detail()));
            }
        }
        return voted;
    }

    private static @Nullable Vote vote(BranchResult result) {
        try {
            return Vote.fromWire(result.result());
        } catch (IllegalArgumentException unknownWord) {
            return null;
        }
    }

    /** Sets the pause before the next attempt. There is none while another instance has not been tried. */
    private void rest(boolean failed, CoordinatorState state, long nanos) {
        if (open.isEmpty()) {
            return;
        }
        failedInARow = failed ? failedInARow + 1 : 0;
        if (failed && failedInARow % Math.max(1, rotation.size(state)) != 0) {
            return;
        }
        pause = waitNanos;
        if (target.instance() != null && unreachedSince != null) {
            // Make the last attempt when the time limit is reached, not later.
            pause = Math.clamp(unreachedSince + patience - nanos, 1, pause);
        }
        waitNanos = Math.min(2 * waitNanos, LONGEST_WAIT.toNanos());
    }
}
