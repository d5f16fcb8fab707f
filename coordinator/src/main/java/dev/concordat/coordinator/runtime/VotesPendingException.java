package dev.concordat.coordinator.runtime;

/** A commit has not received all its votes from {@link SharedVoting}. It proposed nothing, and must be repeated alone. */
public final class VotesPendingException extends RuntimeException {

    VotesPendingException() {
        super("not all votes have arrived");
    }
}
