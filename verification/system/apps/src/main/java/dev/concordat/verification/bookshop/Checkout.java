package dev.concordat.verification.bookshop;

import dev.concordat.participant.GlobalTransactional;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Runs work in a global transaction. */
@Service
public class Checkout {

    /** The work to run in the transaction. */
    @FunctionalInterface
    public interface Work {
        void run() throws Exception;
    }

    @GlobalTransactional
    public void buy(Work work) throws Exception {
        work.run();
    }

    @GlobalTransactional
    @Transactional
    public void buyInLocalTransaction(Work work) throws Exception {
        work.run();
    }

    /** Retries on failure, with a new global transaction for each attempt. */
    @Retryable(maxRetries = 2, delay = 1)
    @GlobalTransactional
    public void buyWithRetry(Work work) throws Exception {
        work.run();
    }
}
