package dev.concordat.verification.chaos.oracle;

/**
 * One call and its response.
 *
 * @param transaction the transaction id
 * @param operation the requested operation
 * @param node the coordinator that was called
 * @param invokedNanos when the request was sent, relative to the start of the history
 * @param returnedNanos when the response arrived or the client gave up
 * @param result the meaning of the response
 * @param detail the status and problem slug, or the error
 */
public record Observation(
        String transaction,
        Operation operation,
        String node,
        long invokedNanos,
        long returnedNanos,
        ObservedResult result,
        String detail) {

    /** Returns the same call with a different interpretation of its response. */
    public Observation withResult(ObservedResult other) {
        return new Observation(transaction, operation, node, invokedNanos, returnedNanos, other, detail);
    }
}
