package dev.concordat.verification.probe;

import org.springframework.resilience.annotation.Retryable;
import org.springframework.stereotype.Component;

/** Runs work with Spring's {@code @Retryable}. */
@Component
class Retries {

    @Retryable(maxRetries = 2, delay = 1)
    public void run(Runnable work) {
        work.run();
    }
}
