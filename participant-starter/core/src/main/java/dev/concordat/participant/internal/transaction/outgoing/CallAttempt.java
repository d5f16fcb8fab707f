package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import org.jspecify.annotations.Nullable;

/** One request on the wire. A client may send several for one call of the application. */
interface CallAttempt {

    BranchScope scope();

    /** Records that no readable response arrived. */
    void onNoResponse(String problem);

    /** Records that the client has thrown this instead of returning a response. */
    default void onFailure(Throwable failure) {
        noteCause(failure);
        onNoResponse(failure.getClass().getSimpleName());
    }

    /** Notes why no response has arrived, before that is recorded. {@link #onFailure} includes this. */
    default void noteCause(@Nullable Throwable failure) {}

    /** Records that an attempt in this branch may have reached a server, even if a later one gets no connection. */
    default void markSent() {}

    /** Lets the transaction commit without this attempt. Anything that it has prepared is rolled back. */
    default void abandon() {}
}
