package dev.concordat.coordinator.dispatch;

/**
 * Makes one call to one participant instance. It blocks for at most slightly longer than the given timeout, and
 * interrupting the calling thread cancels the call. It never throws because of the participant's behavior, never
 * retries and never follows redirects. Thread-safe.
 *
 * <p>A call without a response may still have arrived.
 */
public interface Gateway {

    /**
     * Sends the branches and reads the results. The address is checked against the allow-list again, here and when
     * connecting.
     */
    CallResult post(ParticipantCall participantCall);
}
