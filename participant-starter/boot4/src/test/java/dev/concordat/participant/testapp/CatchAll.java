package dev.concordat.participant.testapp;

import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** A catch-all exception handler, as many applications have. This one turns every exception into a success page. */
@RestControllerAdvice
public class CatchAll {

    @ExceptionHandler(Exception.class)
    public String anything() {
        return "never mind";
    }
}
