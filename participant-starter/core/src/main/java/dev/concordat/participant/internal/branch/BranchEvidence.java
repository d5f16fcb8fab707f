package dev.concordat.participant.internal.branch;

/** What the database says of a branch. */
public sealed interface BranchEvidence {

    /** Its prepared transaction is there. */
    record Prepared() implements BranchEvidence {}

    /**
     * Its prepared transaction is there, and this service may not end it.
     *
     * @param owner role that it belongs to
     * @param self role of this service
     */
    record Foreign(String owner, String self) implements BranchEvidence {}

    /** Nothing is prepared, and its fence row is visible. */
    record Fenced(FenceKind kind) implements BranchEvidence {}

    /** Neither a prepared transaction nor a fence row. */
    record Nothing() implements BranchEvidence {}
}
