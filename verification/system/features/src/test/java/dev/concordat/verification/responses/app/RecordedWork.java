package dev.concordat.verification.responses.app;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import java.util.concurrent.atomic.AtomicReference;

/** Stands in for a handler's work in a database, and records whether the starter keeps or undoes it. */
final class RecordedWork implements HeldEnlistment {

    private final AtomicReference<String> last = new AtomicReference<>("");

    /** Does nothing outside a global transaction. */
    void enlist() {
        BranchScope.current().ifPresent(scope -> scope.enlistments().add(this));
    }

    /** Returns the outcome since the last call, or an empty string. */
    String take() {
        return String.valueOf(last.getAndSet(""));
    }

    @Override
    public VoteResult vote() {
        throw new IllegalStateException("Only an initiator votes through its enlistment");
    }

    @Override
    public void end(Outcome outcome) {
        last.set(outcome.name());
    }
}
