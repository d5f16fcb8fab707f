package dev.concordat.coordinator.console;

/**
 * One update of the live feed, serialized once for all viewers.
 *
 * @param number increases by one with each frame
 * @param stuckSince number of the first frame with this {@code stuck}
 * @param status JSON of a {@link NodeStatus}
 * @param stuck JSON of {@link StuckTransactions}
 */
record FeedFrame(long number, long stuckSince, String status, String stuck) {

    static final FeedFrame NONE = new FeedFrame(0, 0, "", "");

    FeedFrame next(String newStatus, String newStuck) {
        return new FeedFrame(number + 1, stuck.equals(newStuck) ? stuckSince : number + 1, newStatus, newStuck);
    }
}
