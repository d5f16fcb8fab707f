package dev.concordat.verification.benchmark.app;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import java.util.function.Supplier;

/** Concordat. The starter wraps the pools and the HTTP clients itself. */
record Concordat(Supplier<GlobalTransactionTemplate> template) implements Product {

    private static final GlobalTransactionOptions EARLY_PREPARE =
            GlobalTransactionOptions.DEFAULTS.withPrepare(Prepare.ON_RETURN);

    @Override
    public void runAtomically(Runnable work) {
        run(GlobalTransactionOptions.DEFAULTS, work);
    }

    void runWithEarlyPrepare(Runnable work) {
        run(EARLY_PREPARE, work);
    }

    private void run(GlobalTransactionOptions options, Runnable work) {
        template.get().execute(options, transaction -> {
            work.run();
            return true;
        });
    }
}
