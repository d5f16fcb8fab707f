package dev.concordat.coordinator.dispatch;

import dev.concordat.protocol.ParticipantName;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The destination of a call: any instance of a participant, one specific instance, or a branch's own callback address.
 *
 * @param callback the branch's own address, or null for the participant's instances
 * @param instance the specific instance, or null for any
 */
record CallTarget(
        ParticipantName participant,
        @Nullable String callback,
        @Nullable String instance) implements Comparable<CallTarget> {

    private static final Comparator<CallTarget> ORDER = Comparator.comparing(CallTarget::participant)
            .thenComparing(callTarget -> callTarget.callback == null ? "" : callTarget.callback)
            .thenComparing(callTarget -> callTarget.instance == null ? "" : callTarget.instance);

    CallTarget(ParticipantName participant, @Nullable String callback) {
        this(participant, callback, null);
    }

    /** Whether this is the participant as a whole, and not one address. */
    boolean isParticipant() {
        return callback == null && instance == null;
    }

    /** Returns the target for any instance of the same participant. */
    CallTarget anyInstance() {
        return new CallTarget(participant, null);
    }

    @Override
    public int compareTo(CallTarget other) {
        return ORDER.compare(this, other);
    }
}
