package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A branch as described in a request.
 *
 * @param callback base URL for this branch's callbacks, if it differs from the participant's
 * @param vote null until the branch has voted
 * @param instance the instance that holds the local transaction open and alone can prepare it, or null if any instance
 *     can. A held branch has no callback URL of its own
 * @param step whether it is a step of a saga
 * @param name the name under which operators see a step
 */
public record BranchSpec(
        BranchId branch,
        ParticipantName participant,
        @Nullable String callback,
        @Nullable Vote vote,
        @Nullable String instance,
        boolean step,
        @Nullable String name) {

    public BranchSpec {
        if (callback != null && instance != null) {
            throw new IllegalArgumentException("I16: a branch held by an instance has no callback of its own");
        }
    }

    /** Creates a branch without a name. */
    public BranchSpec(
            BranchId branch,
            ParticipantName participant,
            @Nullable String callback,
            @Nullable Vote vote,
            @Nullable String instance,
            boolean step) {
        this(branch, participant, callback, vote, instance, step, null);
    }

    /** Creates a branch that is not held: any instance of its participant, or its own callback URL, can handle it. */
    public BranchSpec(BranchId branch, ParticipantName participant, @Nullable String callback, @Nullable Vote vote) {
        this(branch, participant, callback, vote, null, false);
    }

    public BranchSpec withVote(@Nullable Vote newVote) {
        return new BranchSpec(branch, participant, callback, newVote, instance, step, name);
    }

    /** Returns the first id that the list uses for two different branches, or null. */
    static @Nullable BranchId findConflict(List<BranchSpec> specs) {
        TreeMap<BranchId, BranchSpec> seen = new TreeMap<>();
        for (BranchSpec spec : specs) {
            BranchSpec earlier = seen.putIfAbsent(spec.branch(), spec);
            if (earlier != null && !earlier.equals(spec)) {
                return spec.branch();
            }
        }
        return null;
    }
}
