package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TransactionId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The compact form of a finished transaction, which suffices to give repeated requests the same reply. It omits the
 * deadline, the delivery times and most of the timeline.
 */
record Summary(PackedId packed, long decidedAt, long completedAt, Outline outline, long labelDigest)
        implements Comparable<Summary> {

    Summary(PackedId packed, long decidedAt, long completedAt, Outline outline) {
        this(packed, decidedAt, completedAt, outline, Label.NONE);
    }

    static Summary of(Finished finished, boolean keepsAbortDetail) {
        return new Summary(
                PackedId.of(finished.id()),
                finished.decidedAt().millis(),
                finished.completedAt().millis(),
                Outline.of(finished, keepsAbortDetail),
                Label.digestOf(finished.header().label()));
    }

    /** Rebuilds the transaction from the retained data, so that the usual rules apply to it. */
    Finished transaction() {
        return transaction(Label.ofDigest(labelDigest));
    }

    /** Like {@link #transaction()}, for a caller that knows the label's text. */
    Finished transaction(@Nullable Label label) {
        TransactionId id = packed.id();
        Header header = new Header(
                id,
                outline.name(),
                null,
                outline.owner(),
                null,
                outline.kind(),
                outline.calls(),
                outline.initiator(),
                label,
                outline.operatorAbort());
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
                        Timeline.summary(
                                decided,
                                Objects.requireNonNullElse(
                                        outline.abortDetail(), outline.reason().wireName()),
                                completed));
    }

    Summary with(Outline changed) {
        return new Summary(packed, decidedAt, completedAt, changed, labelDigest);
    }

    @Override
    public int compareTo(Summary other) {
        return packed.compareTo(other.packed);
    }
}
