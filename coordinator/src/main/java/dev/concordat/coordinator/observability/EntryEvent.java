package dev.concordat.coordinator.observability;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** A Java Flight Recorder event for one log entry. */
@Name("dev.concordat.Entry")
@Label("Entry")
@Category("Concordat")
@Description("Time from proposing a log entry on this node to applying it here")
@StackTrace(false)
final class EntryEvent extends Event {

    @Label("Commands in it")
    int commands;

    @Label("Applied")
    boolean applied;

    /** Ends the event, and commits it if a recording is running. */
    void end(int size, boolean done) {
        end();
        if (shouldCommit()) {
            commands = size;
            applied = done;
            commit();
        }
    }
}
