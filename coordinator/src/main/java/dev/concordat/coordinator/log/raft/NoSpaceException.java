package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.LogRefusedException.Reason;
import java.io.IOException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.jspecify.annotations.Nullable;

/** The leader rejects new work because it is low on disk space or memory. */
final class NoSpaceException extends IOException {

    private static final String ALL_DISKS = ", and no other node has enough";

    NoSpaceException(String explanation, boolean allDisksLow) {
        super(allDisksLow ? explanation + ALL_DISKS : explanation);
    }

    /** Returns the reason that an {@link #explanation} stands for. */
    static Reason reason(String explanation) {
        return explanation.endsWith(ALL_DISKS) ? Reason.ALL_DISKS_LOW : Reason.NO_SPACE;
    }

    /** Returns the explanation if the leader's error was this exception, else null. Ratis transfers only its text. */
    static @Nullable String explanation(StateMachineException failure) {
        String text = String.valueOf(failure.getMessage());
        int separator = text.indexOf(": ");
        return !text.contains(NoSpaceException.class.getName())
                ? null
                : separator < 0 ? text : text.substring(separator + 2);
    }
}
