package dev.concordat.participant.internal.feature.idempotency;

/** Rejects arguments whose {@link ValueGraph}, at about 150 bytes for each value, could exhaust the heap. */
final class TooManyValuesException extends IllegalArgumentException {

    static final int MAX_VALUES = 1_000_000;

    private static final long serialVersionUID = 1;

    private TooManyValuesException() {
        super("A call with an idempotency key has not run, because its arguments have more than " + MAX_VALUES
                + " fields and elements to compare. Pass an id, an uploaded file or an array of a primitive type"
                + " instead, split the call, or make the large field transient");
    }

    static void check(long values) {
        if (values > MAX_VALUES) {
            throw new TooManyValuesException();
        }
    }
}
