package dev.concordat.verification.soak;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.client.RestClientException;

/** Reports the exceptions that guarantee an abort to the client. After any other error, it treats the outcome as unknown. */
@RestControllerAdvice(assignableTypes = {OrderService.class, Purchases.class})
public class Aborts {

    static final String ABORTED = "aborted: ";
    static final String CANCELLED = ABORTED + CancelledException.class.getName();

    @ExceptionHandler({
        CancelledException.class,
        GlobalTransactionAbortedException.class,
        BranchRefusedException.class,
        RestClientException.class
    })
    public String aborted(Exception cause) {
        return ABORTED + cause;
    }

    static final class CancelledException extends RuntimeException {}
}
