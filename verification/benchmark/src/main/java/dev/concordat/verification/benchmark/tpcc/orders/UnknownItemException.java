package dev.concordat.verification.benchmark.tpcc.orders;

/** Rolls back the one order in a hundred whose last item does not exist. */
public final class UnknownItemException extends RuntimeException {

    UnknownItemException(int item) {
        super("There is no item " + item);
    }
}
