package dev.concordat.coordinator.log.raft;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import org.jspecify.annotations.Nullable;

/** A Java Flight Recorder event for a message from the leader to a follower. */
@Name("dev.concordat.Message")
@Label("Message")
@Category("Concordat")
@Description("The leader sends entries, or a heartbeat with the commit index, to another node")
@StackTrace(false)
final class MessageEvent extends Event {

    @Label("To")
    @Nullable
    String follower;

    @Label("Entries in it")
    int entries;

    static void emit(Object follower, int entries) {
        MessageEvent event = new MessageEvent();
        if (event.isEnabled()) {
            event.follower = follower.toString();
            event.entries = entries;
            event.commit();
        }
    }
}
