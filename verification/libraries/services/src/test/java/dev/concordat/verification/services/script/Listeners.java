package dev.concordat.verification.services.script;

import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** A listener for each phase. */
class Listeners {

    record Published(Consumer<TransactionPhase> received) {}

    record Audited(Callable<String> insert) {}

    @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
    void beforeCommit(Audited event) throws Exception {
        event.insert().call();
    }

    @TransactionalEventListener
    void afterCommit(Published event) {
        event.received().accept(TransactionPhase.AFTER_COMMIT);
    }

    @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
    void afterRollback(Published event) {
        event.received().accept(TransactionPhase.AFTER_ROLLBACK);
    }

    @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
    void afterCompletion(Published event) {
        event.received().accept(TransactionPhase.AFTER_COMPLETION);
    }
}
