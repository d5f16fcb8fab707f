package dev.concordat.verification.probe;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Primary;
import org.springframework.stereotype.Component;

/** Runs work under the variants of {@code @GlobalTransactional}. */
@Component
class Scopes {

    @GlobalTransactional(name = "probe")
    public void run(Runnable work) {
        work.run();
    }

    @GlobalTransactional(name = "tolerant-probe", tolerateLostCalls = true)
    public void runTolerant(Runnable work) {
        work.run();
    }

    @GlobalTransactional(name = "conversing-probe", prepare = Prepare.ON_REQUEST)
    public void converse(Runnable work) {
        work.run();
    }

    @GlobalTransactional(name = "tolerant-conversing-probe", tolerateLostCalls = true, prepare = Prepare.ON_REQUEST)
    public void converseTolerant(Runnable work) {
        work.run();
    }

    @GlobalTransactional(propagation = Propagation.REQUIRES_NEW)
    public void runNew(Runnable work) {
        work.run();
    }

    @GlobalTransactional(propagation = Propagation.NOT_SUPPORTED)
    public void runWithout(Runnable work) {
        work.run();
    }

    /** Selects early prepare wherever the plan does not select a conversation. */
    @Primary
    @ConditionalOnBooleanProperty(PlanOptions.EARLY_PREPARE)
    static class Early extends Scopes {

        @Override
        @GlobalTransactional(name = "probe", prepare = Prepare.ON_RETURN)
        public void run(Runnable work) {
            work.run();
        }

        @Override
        @GlobalTransactional(name = "tolerant-probe", tolerateLostCalls = true, prepare = Prepare.ON_RETURN)
        public void runTolerant(Runnable work) {
            work.run();
        }

        @Override
        @GlobalTransactional(propagation = Propagation.REQUIRES_NEW, prepare = Prepare.ON_RETURN)
        public void runNew(Runnable work) {
            work.run();
        }
    }
}
