package dev.concordat.coordinator.console;

/**
 * One update of the live feed, serialized once for all viewers.
 *
 * @param number increases by one with each frame
 * @param stuckSince number of the first frame with this {@code stuck}
 * @param pulse JSON of a {@link Pulse}
 * @param stuck JSON of {@link Stuck}
 */
record Frame(long number, long stuckSince, String pulse, String stuck) {

    static final Frame NONE = new Frame(0, 0, "", "");

    Frame next(String newPulse, String newStuck) {
        return new Frame(number + 1, stuck.equals(newStuck) ? stuckSince : number + 1, newPulse, newStuck);
    }
}
