package dev.concordat.coordinator.lra;

import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** Writes an {@link LraException} as plain text, which clients copy into their own error messages. */
@RestControllerAdvice
@ConditionalOnLra
@Order(Ordered.HIGHEST_PRECEDENCE)
final class LraAdvice {

    @ExceptionHandler
    ResponseEntity<String> handle(LraException rejection) {
        return LraHttp.text(rejection.status()).body(String.valueOf(rejection.getMessage()));
    }
}
