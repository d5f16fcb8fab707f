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

    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(50);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);

    /** How long a specific instance is retried, from the start of the first call that did not reach it. */
    static final Duration HOLDER_RETRY_TIMEOUT = Duration.ofMillis(500);

    /** The minimum timeout of a call to a specific instance, even if its lease is about to expire. */
    private static final Duration MIN_CALL_TIMEOUT = Duration.ofSeconds(1);

    /** The next step to execute. */
    sealed interface Step {

        /** Request these votes; {@link #onCallCompleted} or {@link #onCallError} must follow. */
        record Post(String baseUrl, @Nullable String instance, List<BranchKey> branches, Duration callTimeout)
                implements Step {}

        record Sleep(long nanos) implements Step {}

        /** Finished: the target is unreachable. */
        record Unreachable(VoteEvent.Unreachable event) implements Step {}

        /** Finished: all branches have voted, or the round timed out. */
        record Done() implements Step {}
    }

    private final TransactionId id;
    private final CallTarget callTarget;
    private final List<BranchId> awaitingVote;
    private final long deadline;
    private final DispatchSettings settings;
    private final CircuitBreakers circuitBreakers;
    private final InstanceSelector instanceSelector;
    private final long unreachableAfterNanos;
    private long requestedAt;

    /** Whether the last call went to an instance whose lease had expired. */
    private boolean lacksLease;

    private long backOffNanos = INITIAL_BACKOFF.toNanos();
    private long pauseNanos;
    private int consecutiveFailures;
    private @Nullable Long unreachableSince;
    private @Nullable String unreachableReason;

    /**
     * Creates the plan for one target.
     *
     * @param deadline the deadline, on the monotonic clock that the other methods use
     */
    VotePlan(
            TransactionId id,
            CallTarget callTarget,
            List<BranchId> branches,
            long deadline,
            DispatchSettings settings,
            CircuitBreakers circuitBreakers,
            InstanceSelector instanceSelector) {
        this.id = id;
        this.callTarget = callTarget;
        this.awaitingVote = new ArrayList<>(branches);
        this.deadline = deadline;
        this.settings = settings;
        this.circuitBreakers = circuitBreakers;
        this.instanceSelector = instanceSelector;
        long nanos = settings.unreachableAfter().toNanos();
        this.unreachableAfterNanos =
                callTarget.instance() == null ? nanos : Math.min(nanos, HOLDER_RETRY_TIMEOUT.toNanos());
    }

    /**
     * Returns the next step.
     *
     * @param state the state in which the target's instances are looked up
     */
    Step next(CoordinatorState state, long nanos, long now) {
        while (true) {
            if (unreachableReason != null) {
                return new Step.Unreachable(new VoteEvent.Unreachable(callTarget, unreachableReason));
            }
            if (awaitingVote.isEmpty() || deadline - nanos <= 0) {
                return new Step.Done();
            }
            if (pauseNanos > 0) {
                long sleepNanos = Math.min(pauseNanos, deadline - nanos);
                pauseNanos = 0;
                return new Step.Sleep(sleepNanos);
            }
            requestedAt = nanos;
            String baseUrl = instanceSelector.next(state, now);
            lacksLease = baseUrl == null;
            if (lacksLease) {
                baseUrl = channelOfHolder(state);
            }
            if (baseUrl == null) {
                recordSkipped(
                        callTarget.instance() == null ? "no instance is registered" : "it has no lease", state, nanos);
            } else if (!circuitBreakers.tryAcquire(callTarget)) {
                recordSkipped("its circuit is open", state, nanos);
            } else {
                return new Step.Post(baseUrl, callTarget.instance(), batch(), callTimeout(state, deadline - nanos));
            }
        }
    }

    /**
     * Returns the channel of the specific instance, if it polls. Leases also expire while the coordinators are down, and the
     * channel shows whether the instance is still there.
     */
    private @Nullable String channelOfHolder(CoordinatorState state) {
        Instance holder = holder(state);
        return holder == null || holder.channel() == null ? null : holder.address();
    }

    private @Nullable Instance holder(CoordinatorState state) {
        return callTarget.instance() == null
                ? null
                : state.directory().find(callTarget.participant(), callTarget.instance());
    }

    /**
     * Returns a call's timeout. An unresponsive instance is unreachable once its lease expires, even if the round has
     * time left.
     */
    private Duration callTimeout(CoordinatorState state, long remainingNanos) {
        Instance instance = holder(state);
        if (instance == null) {
            return Duration.ofNanos(remainingNanos);
        }
        Duration lease =
                Duration.ofMillis(instance.expiresAt().millis() - state.now().millis());
        Duration limit = lease.compareTo(MIN_CALL_TIMEOUT) < 0 ? MIN_CALL_TIMEOUT : lease;
        return Duration.ofNanos(Math.min(remainingNanos, limit.toNanos()));
    }

    private List<BranchKey> batch() {
        return awaitingVote.stream()
                .limit(settings.maxBatch())
                .map(branch -> new BranchKey(id, branch))
                .toList();
    }

    private void recordSkipped(String reason, CoordinatorState state, long nanos) {
        recordUnreachable(reason, nanos);
        scheduleBackOff(true, state, nanos);
    }

    /** Records that the call failed for a reason that implies nothing about the target. */
    void onCallError() {
        circuitBreakers.release(callTarget);
    }

    /**
     * Records the result of a call.
     *
     * @return the votes in the response
     */
    List<VoteEvent.Voted> onCallCompleted(
            Step.Post post, CallResult result, CoordinatorState state, long nanos, long now) {
        updateReachability(post.baseUrl(), result, now);
        List<VoteEvent.Voted> voted = List.of();
        if (result instanceof CallResult.Responded responded) {
            voted = collectVotes(responded);
        } else if (result instanceof CallResult.NotReached notReached) {
            recordUnreachable(notReached.reason(), nanos);
        } else if (lacksLease && result instanceof CallResult.NoResponse && instanceSelector.next(state, now) == null) {
            recordUnreachable("it has no lease", nanos);
        }
        scheduleBackOff(!(result instanceof CallResult.Responded), state, nanos);
        return voted;
    }

    /**
     * Updates the circuit and the rotation. A timeout does not count against the circuit: preparing can be slow, and
     * must not delay the delivery of decisions.
     */
    private void updateReachability(String baseUrl, CallResult result, long now) {
        switch (result) {
            case CallResult.Responded responded -> {
                circuitBreakers.recordSuccess(callTarget);
                instanceSelector.recordSuccess(baseUrl);
                unreachableSince = null;
            }
            case CallResult.Unusable unusable -> {
                circuitBreakers.release(callTarget);
                unreachableSince = null;
            }
            case CallResult.NoResponse noResponse -> {
                circuitBreakers.release(callTarget);
                instanceSelector.recordFailure(baseUrl, now);
                unreachableSince = null;
            }
            case CallResult.NotReached notReached -> {
                circuitBreakers.recordFailure(callTarget);
                instanceSelector.recordFailure(baseUrl, now);
            }
            case CallResult.NotCalled notCalled -> circuitBreakers.release(callTarget);
        }
    }

    private void recordUnreachable(String reason, long nanos) {
        if (unreachableSince == null) {
            unreachableSince = callTarget.instance() == null ? nanos : requestedAt;
        }
        if (nanos - unreachableSince >= unreachableAfterNanos) {
            unreachableReason =
                    callTarget.instance() == null ? reason : "instance " + callTarget.instance() + ": " + reason;
        }
    }

    private List<VoteEvent.Voted> collectVotes(CallResult.Responded responded) {
        List<BranchKey> keys =
                awaitingVote.stream().map(branch -> new BranchKey(id, branch)).toList();
        List<VoteEvent.Voted> voted = new ArrayList<>();
        for (Map.Entry<BranchKey, BranchResult> entry :
                ResultIndex.of(keys, responded.results()).entrySet()) {
            Vote vote = vote(entry.getValue());
            if (vote != null) {
                BranchId branch = entry.getKey().branch();
                awaitingVote.remove(branch);
                voted.add(new VoteEvent.Voted(branch, vote, entry.getValue().detail()));
            }
        }
        return voted;
    }

    /** Returns null for a result that is no vote. */
    static @Nullable Vote vote(BranchResult result) {
        try {
            return Vote.fromWire(result.result());
        } catch (IllegalArgumentException unknownResult) {
            return null;
        }
    }

    /** Sets the pause before the next attempt. There is none while another instance has not been tried. */
    private void scheduleBackOff(boolean failed, CoordinatorState state, long nanos) {
        if (awaitingVote.isEmpty()) {
            return;
        }
        consecutiveFailures = failed ? consecutiveFailures + 1 : 0;
        if (failed && consecutiveFailures % Math.max(1, instanceSelector.size(state)) != 0) {
            return;
        }
        pauseNanos = backOffNanos;
        if (callTarget.instance() != null && unreachableSince != null) {
            // Make the last attempt when the time limit is reached, not later.
            pauseNanos = Math.clamp(unreachableSince + unreachableAfterNanos - nanos, 1, pauseNanos);
        }
        backOffNanos = Math.min(2 * backOffNanos, MAX_BACKOFF.toNanos());
    }
}
