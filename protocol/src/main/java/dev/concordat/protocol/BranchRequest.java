package dev.concordat.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Wire record: a branch to enlist, on its own or in the list of a commit or an abort.
 *
 * @param vote wire form of {@link Vote#PREPARED} or {@link Vote#READ_ONLY}; if absent, the coordinator requests the
 *     vote
 * @param callback base URL of this branch's callbacks, if it differs from the participant's
 * @param instance the only instance of the participant that can prepare this branch, because it holds it open; if
 *     absent, any instance can
 * @param kind {@value #STEP} to enlist a step of a saga; absent otherwise, and always in a list
 * @param name the name under which operators see a step
 */
public record BranchRequest(
        String branch,
        String participant,
        @Nullable String vote,
        @Nullable String callback,
        @Nullable String instance,
        @Nullable String kind,
        @Nullable String name) {

    /** The kind of a saga's step. Steps are cancelled one at a time, in the reverse order of their enlistment. */
    public static final String STEP = "step";

    /** Creates a branch without a name. */
    public BranchRequest(
            String branch,
            String participant,
            @Nullable String vote,
            @Nullable String callback,
            @Nullable String instance,
            @Nullable String kind) {
        this(branch, participant, vote, callback, instance, kind, null);
    }

    /** Creates a branch without a kind. */
    public BranchRequest(
            String branch,
            String participant,
            @Nullable String vote,
            @Nullable String callback,
            @Nullable String instance) {
        this(branch, participant, vote, callback, instance, null);
    }

    /** Creates a branch that any instance of its participant can handle. */
    public BranchRequest(String branch, String participant, @Nullable String vote, @Nullable String callback) {
        this(branch, participant, vote, callback, null);
    }

    /** Creates a step of a saga, to be enlisted before its work begins. */
    public static BranchRequest step(String branch, String participant) {
        return new BranchRequest(branch, participant, null, null, null, STEP);
    }

    /** Returns this step with a name. */
    public BranchRequest named(@Nullable String stepName) {
        return new BranchRequest(branch, participant, vote, callback, instance, kind, stepName);
    }
}
