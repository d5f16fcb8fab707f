package dev.concordat.verification.chaos.oracle;

/**
 * One transfer as seen by its client, from the first request to the last response.
 *
 * @param invokedNanos the time of the first request
 * @param returnedNanos the time of the last response
 * @param outcome the outcome known to the client
 * @param from the debited account, such as {@code bank-a/7}
 * @param to the credited account
 * @param cents the positive amount
 */
public record Transfer(long invokedNanos, long returnedNanos, Outcome outcome, String from, String to, long cents) {

    /** The outcome as known to the client. */
    public enum Outcome {
        MOVED,
        NOT_MOVED,

        /** The money may or may not have moved. */
        UNKNOWN
    }
}
