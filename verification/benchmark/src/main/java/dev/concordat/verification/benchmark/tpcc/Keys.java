package dev.concordat.verification.benchmark.tpcc;

/** Combines the specification's composite keys into one column each, as Seata 2.0.0 needs on PostgreSQL. Numbers start at 0. */
public final class Keys {

    public static final int DISTRICTS = 10;

    /** Per district; a tenth of the specification's. */
    public static final int CUSTOMERS = 300;

    /** Three customers of a district share each name. */
    public static final int LAST_NAMES = CUSTOMERS / 3;

    /** A tenth of the specification's. */
    public static final int ITEMS = 10_000;

    private Keys() {}

    public static int district(int warehouse, int number) {
        return warehouse * DISTRICTS + number;
    }

    public static int customer(int district, int number) {
        return district * CUSTOMERS + number;
    }

    public static int stock(int warehouse, int item) {
        return warehouse * ITEMS + item;
    }

    /** Returns the key of a district's order, an order's line or a customer's payment. */
    public static long child(long parent, int number) {
        return parent * 10_000_000 + number;
    }
}
