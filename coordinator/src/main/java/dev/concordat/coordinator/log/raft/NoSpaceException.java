package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.jspecify.annotations.Nullable;

/** The leader rejects new work because it is low on disk space or memory. */
final class NoSpaceException extends IOException {

    NoSpaceException(String explanation) {
        super(explanation);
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
