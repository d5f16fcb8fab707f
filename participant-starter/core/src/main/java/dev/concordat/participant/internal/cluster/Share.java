package dev.concordat.participant.internal.cluster;

/**
 * A cluster's share of new transactions.
 *
 * @param weight relative to the other clusters
 * @param draining whether it gets none, whatever its weight
 */
public record Share(int weight, boolean draining) {

    public static final Share DEFAULT = new Share(1, false);

    /** Returns the weight in effect. */
    public int effective() {
        return draining ? 0 : weight;
    }
}
