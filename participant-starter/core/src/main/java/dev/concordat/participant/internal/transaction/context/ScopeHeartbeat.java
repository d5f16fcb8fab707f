package dev.concordat.participant.internal.transaction.context;

import dev.concordat.protocol.internal.HeartbeatTerms;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The heartbeat terms of a scope's transaction. A scope without them is bounded only by its timeout. */
public final class ScopeHeartbeat implements ScopeExtension {

    private final HeartbeatTerms terms;
    private final boolean isLogged;
    private volatile boolean announced;
    private volatile CompletableFuture<Boolean> abortConfirmed = CompletableFuture.completedFuture(true);

    public ScopeHeartbeat(HeartbeatTerms terms) {
        this(terms, false);
    }

    private ScopeHeartbeat(HeartbeatTerms terms, boolean isLogged) {
        this.terms = terms;
        this.isLogged = isLogged;
        this.announced = isLogged;
    }

    /** Returns the heartbeat of a saga's turn. The coordinators have its terms from the start, so its calls do not carry them. */
    public static ScopeHeartbeat ofTurn(HeartbeatTerms terms) {
        return new ScopeHeartbeat(terms, true);
    }

    public static Optional<ScopeHeartbeat> of(BranchScope scope) {
        return scope.extension(ScopeHeartbeat.class);
    }

    /**
     * Returns the terms to send with a call or a lock request. From now on the coordinators may abort the transaction, even while
     * this process is frozen, so it must not commit without them.
     */
    public static Optional<HeartbeatTerms> announce(BranchScope scope) {
        return of(scope).filter(heartbeat -> !heartbeat.isLogged).map(heartbeat -> {
            scope.branches().requireTwoPhaseCommit();
            heartbeat.announced = true;
            return heartbeat.terms;
        });
    }

    /**
     * Keeps the heartbeats going while an abort is resent in the background, so that the transaction does not end as that of a silent
     * initiator. Run the result once the abort is confirmed or dropped.
     */
    public static Runnable continueUntilConfirmed(BranchScope scope) {
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        of(scope).ifPresent(heartbeat -> heartbeat.abortConfirmed = confirmed);
        return () -> confirmed.complete(true);
    }

    /** Runs the action once no abort is being resent, which is usually immediately. */
    public void afterPendingAbort(Runnable action) {
        var unused = abortConfirmed.thenRun(action);
    }

    public HeartbeatTerms terms() {
        return terms;
    }

    /** Whether another process may have the terms from this scope, and so expects heartbeats. */
    public boolean isAnnounced() {
        return announced;
    }
}
