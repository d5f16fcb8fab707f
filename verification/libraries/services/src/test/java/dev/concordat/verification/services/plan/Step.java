package dev.concordat.verification.services.plan;

/**
 * One local transaction on the rows of one customer.
 *
 * @param customer counted separately in the caller and the callee
 * @param offThread whether the caller runs the step on the plan's other thread, and waits for it
 */
public record Step(Action action, Route route, int customer, boolean offThread) {

    /** The number of customers that a plan has in each database. */
    public static final int CUSTOMERS = 5;

    public enum Action {
        INSERT,
        /** Reads the balance, and writes a higher one. */
        DEPOSIT,
        READ,
        /** Reads, which fills caches, and ignores the result. */
        PREFETCH,
        SEND,
        /** A TCC try or saga step that inserts a row. */
        RESERVE,
        /** The same, unless the row exists. */
        FIND_OR_RESERVE;

        public boolean writes() {
            return this != READ && this != PREFETCH;
        }

        public boolean isTry() {
            return this == RESERVE || this == FIND_OR_RESERVE;
        }
    }

    public enum Route {
        LOCAL,
        CALL,
        /** A call that starts in the callback of another. */
        CHAINED_CALL
    }

    public boolean isRemote() {
        return route != Route.LOCAL;
    }

    /** Numbers the customers of both databases. */
    public int row() {
        return isRemote() ? CUSTOMERS + customer : customer;
    }

    @Override
    public String toString() {
        return route + " " + action + " " + customer + (offThread ? " off thread" : "");
    }
}
