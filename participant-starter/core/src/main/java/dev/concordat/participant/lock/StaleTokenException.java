package dev.concordat.participant.lock;

import org.springframework.dao.NonTransientDataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/** Thrown when a later holder of a lock has already written. The caller has lost the lock, and its transaction must roll back. */
@ResponseStatus(HttpStatus.CONFLICT)
public class StaleTokenException extends NonTransientDataAccessException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception for a token that is lower than the highest one in the database. */
    public StaleTokenException(String lock, long token, long highest) {
        super("The lock " + lock + " has ended and has a later holder: the token " + token + " is lower than " + highest
                + ". Acquire the lock again, and repeat the work");
    }
}
