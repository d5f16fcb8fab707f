package dev.concordat.sample.transfer;

/** The result of claiming an idempotency key. */
sealed interface Claim {

    /**
     * The caller owns the key, and must process the request and store its response under this claim.
     *
     * @param key the client's idempotency key
     * @param attempt number of this attempt, which fences out earlier ones
     */
    record Owned(String key, int attempt) implements Claim {}

    /**
     * The request already has a stored response.
     *
     * @param response the response to return again
     */
    record Completed(TransferResponse response) implements Claim {}

    /** Another attempt is in progress, or its outcome is not yet known. */
    record Busy() implements Claim {}

    /** The key was already used for a different request. */
    record Reused() implements Claim {}
}
