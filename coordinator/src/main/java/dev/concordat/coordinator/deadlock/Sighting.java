package dev.concordat.coordinator.deadlock;

/**
 * The period in which a wait has certainly existed, in the order in which reports arrived.
 *
 * <p>A report shows a moment between the arrival of its predecessor and its own. So a wait that two consecutive reports
 * show existed when the first of them arrived, however long either was delayed.
 *
 * @param from the first report that showed the wait
 * @param until the last report before the latest; less than {@code from} while there has been only one
 */
record Sighting(long from, long until) {

    /** Returns the period in which both existed. */
    Sighting and(Sighting other) {
        return new Sighting(Math.max(from, other.from), Math.min(until, other.until));
    }

    boolean isEmpty() {
        return until < from;
    }
}
