package dev.concordat.coordinator.log;

/** The result of a membership change. */
public sealed interface MembershipChange {

    /**
     * The requested membership is in effect and durable.
     *
     * @param changed false if it was already in effect
     */
    record Done(boolean changed) implements MembershipChange {}

    /** The change is not allowed in the current state. Nothing was changed. */
    record Refused(String reason) implements MembershipChange {}

    /** There is no such member. */
    record NotMember(String node) implements MembershipChange {}

    /** The change did not finish in time. The reason describes the current state, from which a retry resumes. */
    record Unfinished(String reason) implements MembershipChange {}
}
