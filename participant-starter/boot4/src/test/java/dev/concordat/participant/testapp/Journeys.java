package dev.concordat.participant.testapp;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Runs work in annotated global transactions. */
@Service
public class Journeys {

    /** A test's work inside the transaction. */
    public interface Work {
        void run() throws Exception;
    }

    @GlobalTransactional(name = "journey", timeout = "20s")
    public void run(Work work) throws Exception {
        work.run();
    }

    @GlobalTransactional(noRollbackFor = IllegalArgumentException.class)
    public void runTolerating(Work work) throws Exception {
        work.run();
    }

    @GlobalTransactional(prepare = Prepare.ON_REQUEST)
    public void inConversation(Runnable work) {
        work.run();
    }

    @GlobalTransactional(prepare = Prepare.ON_RETURN)
    public void runWithEarlyPrepare(Work work) throws Exception {
        work.run();
    }

    @GlobalTransactional(propagation = Propagation.NOT_SUPPORTED)
    public void runWithoutTransaction(Runnable work) {
        work.run();
    }

    @GlobalTransactional(timeout = "1ms")
    public void runHurried(Work work) throws Exception {
        work.run();
    }

    /** Rolls back the local transaction on checked exceptions too. */
    @Transactional(rollbackFor = Exception.class)
    public void runAllOrNothing(Work work) throws Exception {
        work.run();
    }

    /** Has both annotations; the local transaction is the inner one. */
    @GlobalTransactional
    @Transactional
    public void runInBoth(Work work) throws Exception {
        work.run();
    }

    /** Uses REQUIRES_NEW for both, as an after-commit event listener must. */
    @GlobalTransactional(propagation = Propagation.REQUIRES_NEW)
    @Transactional(propagation = org.springframework.transaction.annotation.Propagation.REQUIRES_NEW)
    public void runInBothNew(Work work) throws Exception {
        work.run();
    }

    /** Selects early prepare in {@link #run}, {@link #runTolerating} and {@link #runInBoth}. Get it from {@link RunningNotes#create}. */
    public static class Early extends Journeys {

        @Override
        @GlobalTransactional(name = "journey", timeout = "20s", prepare = Prepare.ON_RETURN)
        public void run(Work work) throws Exception {
            work.run();
        }

        @Override
        @GlobalTransactional(noRollbackFor = IllegalArgumentException.class, prepare = Prepare.ON_RETURN)
        public void runTolerating(Work work) throws Exception {
            work.run();
        }

        @Override
        @GlobalTransactional(prepare = Prepare.ON_RETURN)
        @Transactional
        public void runInBoth(Work work) throws Exception {
            work.run();
        }
    }
}
