package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/** Thrown when a saga cannot be resumed, aborted or looked up. Nothing has run or changed. */
@ResponseStatus(HttpStatus.CONFLICT)
public class SagaNotSuspendedException extends GlobalTransactionException {

    private static final long serialVersionUID = 1L;

    private final State state;

    /** The state in which the saga was found. */
    public enum State {
        /** Another request is running in it, or has died without suspending it. */
        RUNNING,
        /** It has committed, so this request is probably a duplicate. */
        COMMITTED,
        /** The id is not that of a saga, or the saga has finished and is forgotten. */
        NOT_FOUND,
        /** No coordinator accepted the request. */
        UNAVAILABLE
    }

    /** Creates an exception whose message states the cause and the fix. */
    public SagaNotSuspendedException(TransactionId transaction, State state, String message) {
        super(transaction, message, null);
        this.state = state;
    }

    /** Returns the state in which the saga was found. */
    public State state() {
        return state;
    }
}
