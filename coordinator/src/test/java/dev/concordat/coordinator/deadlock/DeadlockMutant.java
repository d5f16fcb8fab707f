package dev.concordat.coordinator.deadlock;

/** A rule of deadlock detection that a {@link DeadlockRun} breaks around the production detector. */
enum DeadlockMutant {
    /** Reports carry no receipt, so a duplicate confirms its original. */
    TRUSTS_THE_ORDER_OF_ARRIVAL("S27", 7914),
    /** Each report is taken as observed at its arrival. */
    CONFIRMS_ON_FIRST_REPORT("S27", 872),
    /** An edge leads to the previous waiter instead of the holder. */
    POINTS_AT_PREVIOUS_WAITER("S27", 1),
    /** The detector does not see the decisions in the log. */
    KEEPS_DECIDED_TRANSACTIONS("S27", 206),
    /** The reports do not name the cluster of a transaction. */
    DECIDES_FOR_ANOTHER_CLUSTER("S2", 2),
    /** A database rolls back a victim's prepared branches without a decision. */
    ROLLS_BACK_WITHOUT_A_DECISION("S1", 154),
    /** Open local transactions are not reported. */
    OMITS_HOLDS("L9", 0),
    /** The detector does not see the waits for transaction locks. */
    OMITS_TRANSACTION_LOCKS("L9", 1),
    /** A response names only the victims that this leader remembers. */
    FORGETS_VICTIMS_AT_AN_ELECTION("L9", 98);

    private final String violates;
    private final int seed;

    DeadlockMutant(String violates, int seed) {
        this.seed = seed;
        this.violates = violates;
    }

    /** Returns the seed at which the search for a violation starts, because it has found one there. */
    int seed() {
        return seed;
    }

    String violates() {
        return violates;
    }
}
