package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.feature.tcc.StoredArguments.ContextValue;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.jdbc.dialect.TccStore.State;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.TransactionStatus;

/** One attempt to close a record and to run its handler in the same local transaction. Not thread-safe. */
final class TccAttempt {

    private static final Logger LOG = LoggerFactory.getLogger(TccAttempt.class);

    private final TccDatabase database;
    private final TccHandlers handlers;
    private final RunningHandlers running;
    private final BranchKey branch;
    private final State finalState;
    private @Nullable ResolvedBranches resolved;
    private @Nullable String method;
    private @Nullable List<ContextValue> requiredContext;
    private boolean stalled;

    /** The handler may not run now, which is not its failure. */
    static final class PostponedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        PostponedException(String reason) {
            super(reason);
        }
    }

    /** Creates an attempt; {@code resolved} is null if an operator has requested the handler. */
    TccAttempt(
            TccDatabase database,
            TccHandlers handlers,
            RunningHandlers running,
            BranchKey branch,
            State finalState,
            @Nullable ResolvedBranches resolved) {
        this.database = database;
        this.handlers = handlers;
        this.running = running;
        this.branch = branch;
        this.finalState = finalState;
        this.resolved = resolved;
    }

    /** Returns the name of the method whose handler was due; null if there was none. */
    @Nullable
    String method() {
        return method;
    }

    boolean hasStalled() {
        return stalled;
    }

    /**
     * Returns the record's state afterwards; empty if there is no record. The try's context must be set before the handler's
     * transaction opens, so a first transaction reads it and rolls back.
     */
    Optional<State> run() throws Throwable {
        TccThreadContext context = handlers.threadContext();
        Optional<State> state =
                context.isUsed() ? database.inStoreTransaction(status -> close(status, null)) : closeWith(List.of());
        List<ContextValue> values = requiredContext;
        if (values == null) {
            return state;
        }
        Runnable reset = context.restore(branch, values);
        try {
            return closeWith(values);
        } finally {
            reset.run();
        }
    }

    private Optional<State> closeWith(List<ContextValue> restored) throws Throwable {
        return database.inHandlerTransaction(status -> close(status, restored));
    }

    /** Rolls back if a handler is due and needs another context than {@code restored}. */
    private Optional<State> close(TransactionStatus status, @Nullable List<ContextValue> restored) throws Throwable {
        method = null;
        TccStore store = database.store();
        if (finalState == State.CANCELLED) {
            // Waits for a try that is in flight, and otherwise takes the key from a late one.
            store.insertTombstone(branch);
        }
        TccStore.Call call = store.close(branch, finalState).orElse(null);
        if (call == null) {
            Optional<State> state = store.state(branch, false);
            if (state.orElse(null) == finalState) {
                // A tombstone, or a record that an operator has closed, has no fence row yet.
                store.insertFenceRow(branch, finalState);
            }
            return state;
        }
        boolean hasHandler = finalState == State.CANCELLED || !handlers.lacksConfirm(call.name());
        if (hasHandler && call.overdue() && isResolved()) {
            LOG.info(
                    "Closing a TCC branch without its handler, because an operator has resolved it, transaction={}, branch={}",
                    branch.transaction(),
                    branch.branch());
            return Optional.of(finalState);
        }
        method = call.name();
        if (hasHandler) {
            List<ContextValue> context = StoredArguments.parse(call.arguments()).context();
            if (!context.equals(restored)) {
                requiredContext = context;
                status.setRollbackOnly();
                return Optional.of(State.TRIED);
            }
            handle(call, status);
        }
        return Optional.of(finalState);
    }

    /** Queries once per attempt. An order does not show a resolution, because it may be late or come from a lock guard. */
    private boolean isResolved() {
        ResolvedBranches source = resolved;
        resolved = null;
        return source != null
                && source.isResolved(branch)
                        .orElseThrow(() ->
                                new PostponedException("could not query whether an operator has resolved the branch"));
    }

    private void handle(TccStore.Call call, TransactionStatus status) throws Throwable {
        if (!running.tryStart(branch, call.name())) {
            throw new PostponedException("too many handlers of '" + call.name() + "' are still running");
        }
        try {
            Runnable resetLimit = database.store().limitLockWaits();
            try {
                database.liftLimit();
                handlers.run(branch, call, finalState == State.CONFIRMED);
                // JPA's writes must happen within the limit too.
                status.flush();
            } finally {
                resetLimit.run();
            }
            database.store().requireState(branch, finalState);
        } finally {
            stalled = running.finish(branch);
        }
    }
}
