package dev.concordat.coordinator.deadlock;

/**
 * The period in which a wait has certainly existed, in the order in which reports arrived.
 *
 * <p>A wait began before its first report arrived, and still existed after the leader issued the receipt that its latest
 * report repeats. Both hold however reports are delayed or duplicated.
 *
 * @param from the first report that showed the wait
 * @param until the receipt of the latest report; less than {@code from} until one was observed after the first had arrived
 */
record ObservedInterval(long from, long until) {

    /** Returns the period in which both existed. */
    ObservedInterval intersect(ObservedInterval other) {
        return new ObservedInterval(Math.max(from, other.from), Math.min(until, other.until));
    }

    boolean isEmpty() {
        return until < from;
    }
}
