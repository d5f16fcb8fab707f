package dev.concordat.sample.bank;

import dev.concordat.sample.Problem;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Returns 503 when another transfer locks an account for longer than the lock timeout. Nothing was changed, so the
 * client can retry.
 */
@RestControllerAdvice
@Order(Ordered.HIGHEST_PRECEDENCE)
class BusyAdvice {

    @ExceptionHandler
    ResponseEntity<ProblemDetail> busy(PessimisticLockingFailureException e) {
        Problem problem = new Problem(
                HttpStatus.SERVICE_UNAVAILABLE,
                "account-busy",
                "Account busy",
                "Another transfer has locked the account; nothing was changed here. Try again.");
        return ResponseEntity.status(problem.status())
                .header("Retry-After", "1")
                .body(problem.toDetail());
    }
}
