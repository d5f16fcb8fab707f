package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.OpenScopes;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.ReadOnlyHeader;
import java.time.Duration;
import java.util.Optional;

/**
 * A GET, HEAD or OPTIONS request to a listed host from a task without a transaction context. It carries the
 * read-only marker, so the callee rejects any write.
 *
 * @param scope the transaction that started the thread, which such a write aborts; otherwise a scope of this call alone
 * @param signatures none if a redirect has led to an unlisted host
 */
record ContextlessRead(BranchScope scope, CallTarget target, Signatures signatures) implements OutgoingCall {

    /** How long the callee waits for the request's background work, where no transaction limits that. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /**
     * Returns the scope for such a request of the current thread. Empty if the thread has not lost a context, if its work is
     * only logged, or if that may be the context of a consistent read, whose snapshot the request would miss.
     */
    static Optional<BranchScope> scopeOfThread(ContextlessWork contextless) {
        Optional<BranchScope> origin = ThreadBinding.strayThreadOrigin();
        if (origin.isPresent()) {
            return origin.filter(scope -> !scope.isReadOnly());
        }
        return contextless.rejects() && contextless.isDetected() && !OpenScopes.isAnyReading()
                ? Optional.of(BranchScope.readOnly(TIMEOUT, System::nanoTime))
                : Optional.empty();
    }

    @Override
    public String header() {
        return signatures.sign(headerName(), new ReadOnlyHeader(scope.timeLeft()).format());
    }

    @Override
    public BranchRefusedException onAbort(AbortHeader abort) {
        if (abort.reason().equals(Signatures.REFUSAL)) {
            return new ReadOnlyCall(scope, target, true).onAbort(abort);
        }
        return CallOpener.reject(
                scope,
                AbortCode.STRAY_THREAD,
                "the call to " + target + " was made by a task without a transaction context, so it is read-only. Use"
                        + " GlobalTransactionContext.wrap(...) or an executor bean, or opt out by wrapping the task in"
                        + " GlobalTransactionContext.outside(...). The server reported: " + abort.cause());
    }

    @Override
    public void onNoResponse(String problem) {
        // The callee has written nothing.
    }
}
