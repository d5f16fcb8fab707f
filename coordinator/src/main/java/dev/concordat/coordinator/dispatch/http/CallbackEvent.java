package dev.concordat.coordinator.dispatch.http;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import org.jspecify.annotations.Nullable;

/** A Java Flight Recorder event for one call to a participant. */
@Name("dev.concordat.Callback")
@Label("Callback")
@Category("Concordat")
@Description("A call to a participant that requests votes or delivers a decision")
@StackTrace(false)
final class CallbackEvent extends Event {

    @Label("Asked for")
    @Nullable
    String verb;

    @Label("Address")
    @Nullable
    String address;

    @Label("Branches in it")
    int branches;

    @Label("Result")
    @Nullable
    String result;
}
