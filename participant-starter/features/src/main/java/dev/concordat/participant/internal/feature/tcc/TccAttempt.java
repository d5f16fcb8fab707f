package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.internal.feature.tcc.StoredArguments.ContextValue;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.jdbc.dialect.TccStore.State;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CancelReasons;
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
    private final @Nullable BranchQueries queries;
    private BranchQueries.@Nullable Facts facts;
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

    /** Creates an attempt; {@code queries} is null if an operator has requested the handler. */
    TccAttempt(
            TccDatabase database,
            TccHandlers handlers,
            RunningHandlers running,
            BranchKey branch,
            State finalState,
            @Nullable BranchQueries queries) {
        this.database = database;
        this.handlers = handlers;
        this.running = running;
        this.branch = branch;
        this.finalState = finalState;
        this.queries = queries;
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
        if (hasHandler && call.overdue() && facts().resolved()) {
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
    private BranchQueries.Facts facts() {
        if (facts == null) {
            facts = queries == null
                    ? new BranchQueries.Facts(false, new CancelReason(CancelReason.Kind.OPERATOR, null))
                    : queries.query(branch)
                            .orElseThrow(() -> new PostponedException(
                                    "could not query whether an operator has resolved the branch, or why it ends"));
        }
        return facts;
    }

    private void runHandler(TccStore.Call call) throws Throwable {
        if (finalState == State.CONFIRMED) {
            handlers.run(branch, call, true);
            return;
        }
        try (BranchScope.Binding reason = CancelReasons.bind(branch, () -> facts().reason())) {
            handlers.run(branch, call, false);
        }
        if (facts != null && facts.reason().kind() == CancelReason.Kind.EXPIRED && StepIds.isStep(branch.branch())) {
            LOG.info(
                    "Cancelling a step because its saga has expired, transaction={}, step={}",
                    branch.transaction(),
                    call.name());
        }
    }

    private void handle(TccStore.Call call, TransactionStatus status) throws Throwable {
        if (!running.tryStart(branch, call.name())) {
            throw new PostponedException("too many handlers of '" + call.name() + "' are still running");
        }
        try {
            Runnable resetLimit = database.store().limitLockWaits();
            try {
                database.liftLimit();
                runHandler(call);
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
