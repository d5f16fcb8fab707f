package dev.concordat.coordinator.log.raft;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** A Java Flight Recorder event for the start of a log flush. Ratis does not report its end. */
@Name("dev.concordat.Flush")
@Label("Flush")
@Category("Concordat")
@Description("The log is about to be flushed to disk; jdk.FileForce records the duration")
@StackTrace(false)
final class FlushEvent extends Event {

    @Label("Last entry")
    long index;

    static void emit(long index) {
        FlushEvent event = new FlushEvent();
        if (event.isEnabled()) {
            event.index = index;
            event.commit();
        }
    }
}
