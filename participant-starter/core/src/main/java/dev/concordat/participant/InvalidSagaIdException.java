package dev.concordat.participant;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/** Thrown before anything runs if the text that should name a saga is not a transaction id. */
@ResponseStatus(HttpStatus.BAD_REQUEST)
public class InvalidSagaIdException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception. {@code subject} says which id is meant, and {@code cause} why it cannot be parsed. */
    public InvalidSagaIdException(String subject, IllegalArgumentException cause) {
        super(subject + " is malformed: " + cause.getMessage() + ". Pass the id that suspend() returned", cause);
    }
}
