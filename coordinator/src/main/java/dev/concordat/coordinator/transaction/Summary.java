package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TransactionId;

/**
 * The compact form of a finished transaction, which suffices to give repeated requests the same reply. It omits the
 * deadline, the delivery times and most of the timeline.
 */
record Summary(PackedId packed, long decidedAt, long completedAt, Outline outline) implements Comparable<Summary> {

    static Summary of(Finished finished) {
        return new Summary(
                PackedId.of(finished.id()),
                finished.decidedAt().millis(),
                finished.completedAt().millis(),
                Outline.of(finished));
    }

    /** Rebuilds the transaction from the retained data, so that the usual rules apply to it. */
    Finished transaction() {
        TransactionId id = packed.id();
        Header header = new Header(
                id, outline.name(), null, outline.owner(), null, outline.kind(), outline.calls(), outline.initiator());
        LogTime decided = new LogTime(decidedAt);
        LogTime completed = new LogTime(completedAt);
        return outline.reason() == null
                ? new Committed(
                        header, decided, completed, outline.branches(), Timeline.summary(decided, null, completed))
                : new Aborted(
                        header,
                        outline.reason(),
                        decided,
                        completed,
                        outline.branches(),
                        Timeline.summary(decided, outline.reason(), completed));
    }

    Summary with(Outline changed) {
        return new Summary(packed, decidedAt, completedAt, changed);
    }

    @Override
    public int compareTo(Summary other) {
        return packed.compareTo(other.packed);
    }
}
