package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.FlightRecording;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import jdk.jfr.consumer.RecordedEvent;

/** The coordinators' JFR recordings, which run while events are counted. */
final class FlightRecorders {

    private static final List<String> EVENTS = List.of(
            "+dev.concordat.Entry#enabled=true",
            "+dev.concordat.Callback#enabled=true",
            "+dev.concordat.Message#enabled=true",
            "+jdk.FileForce#enabled=true",
            "+jdk.FileForce#threshold=0ms");

    private final List<FlightRecording> recordings;

    private FlightRecorders(List<FlightRecording> recordings) {
        this.recordings = recordings;
    }

    static FlightRecorders start(List<ProcessHandle> nodes) throws IOException, InterruptedException {
        List<FlightRecording> recordings = new ArrayList<>();
        for (ProcessHandle node : nodes) {
            recordings.add(FlightRecording.start(node, EVENTS));
        }
        return new FlightRecorders(recordings);
    }

    /** The recorded events, counted by kind. */
    record EventCounts(List<RecordedEvent> events) {

        int entries() {
            return count("dev.concordat.Entry", event -> true);
        }

        int flushes() {
            return count("jdk.FileForce", event -> true);
        }

        int callbacks() {
            return count("dev.concordat.Callback", event -> true);
        }

        /** Counts messages with log entries, excluding those that carry only the leader and the commit index. */
        int messages() {
            return count("dev.concordat.Message", event -> event.getInt("entries") > 0);
        }

        private int count(String name, Predicate<RecordedEvent> matches) {
            return (int) events.stream()
                    .filter(event -> event.getEventType().getName().equals(name))
                    .filter(matches)
                    .count();
        }
    }

    /** Stops the recordings. */
    EventCounts stop() throws IOException, InterruptedException {
        List<RecordedEvent> events = new ArrayList<>();
        for (FlightRecording recording : recordings) {
            events.addAll(recording.stop());
        }
        return new EventCounts(events);
    }
}
