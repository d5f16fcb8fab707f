package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.runtime.SteppedCoordinator.Schedule;
import java.util.PriorityQueue;

/**
 * The event queue in virtual time. Events run one at a time, and simultaneous events run in the order of their
 * scheduling.
 */
final class EventQueue implements Schedule {

    private record Event(long at, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(at, other.at);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>(256);
    private long now;
    private long planned;
    private int done;

    /**
     * Returns the milliseconds since the simulation began. This is true time, from which any simulated clock may
     * deviate.
     */
    long now() {
        return now;
    }

    @Override
    public long nanos() {
        return now * 1_000_000;
    }

    @Override
    public void after(long millis, Runnable action) {
        events.add(new Event(now + millis, planned++, action));
    }

    /** Returns the number of events run so far. */
    int done() {
        return done;
    }

    /** Runs all events that are due up to the given time. */
    void runUntil(long end) {
        while (!events.isEmpty() && events.peek().at <= end) {
            Event next = events.remove();
            now = next.at;
            done++;
            next.action.run();
        }
        now = end;
    }
}
