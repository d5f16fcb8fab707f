package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.feature.lock.PlaceholderBranches;
import dev.concordat.participant.internal.jdbc.dialect.SqlConflicts;
import dev.concordat.participant.internal.jdbc.dialect.TccStore.State;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.context.ScopeLocks;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.participant.internal.transaction.resource.ScopeEnlister;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.Enlistment;
import dev.concordat.protocol.BranchId;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.util.ClassUtils;

/** Runs one try in a global transaction. It votes {@code prepared} once its work and its record are committed. */
final class TccTry {

    /** JPA takes a query timeout as an int of milliseconds, which a saga of 25 days would overflow. */
    private static final int MAX_TIMEOUT_SECONDS = Integer.MAX_VALUE / 1_000;

    private final TccMethod method;
    private final TccResource resource;
    private final TccDatabase database;
    private final TccValues values;
    private final TccRouter router;
    private final TccThreadContext threadContext;
    private final MethodInvocation call;
    private final PlaceholderBranches guards;
    private final BranchScope scope = BranchScope.current().orElseThrow();
    private boolean guarded;
    private boolean mayHaveCommitted;

    /** Whether the record of an external try is committed, and still waits for a result. */
    private boolean trying;

    private @Nullable StoredArguments received;

    TccTry(
            TccMethod method,
            TccRouter router,
            TccValues values,
            TccThreadContext threadContext,
            MethodInvocation call,
            PlaceholderBranches guards) {
        this.guards = guards;
        this.method = method;
        this.router = router;
        this.resource = Objects.requireNonNull(router.primary());
        this.database = resource.database();
        this.values = values;
        this.threadContext = threadContext;
        this.call = call;
    }

    @Nullable
    Object run(Enlister enlister) throws Throwable {
        Enlistment enlistment = enlist(enlister);
        Object result;
        try (enlistment) {
            scope.conflicts().onWork();
            result = runIn(enlistment);
        } catch (Throwable e) {
            SqlConflicts.find(e).ifPresent(conflict -> scope.conflicts().record(conflict, e));
            scope.conflicts().onLocalFailure(e);
            if (trying) {
                List<StoredArguments> arguments = Stream.concat(
                                Stream.ofNullable(received), storableArguments().stream())
                        .distinct()
                        .toList();
                FailedTries.add(scope, method, enlistment.branch().branch(), arguments);
            }
            throw e;
        }
        if (method.external()) {
            FailedTries.markReplaced(scope);
        }
        return result;
    }

    private Enlistment enlist(Enlister enlister) {
        String operation = StepIds.operationOf(method.name());
        Optional<BranchId> repeated =
                method.external() ? FailedTries.takeRepeated(scope, method, this::storableArguments) : Optional.empty();
        trying = repeated.isPresent();
        mayHaveCommitted = trying;
        return repeated.map(branch -> ScopeEnlister.reopen(scope, branch, router, operation))
                .orElseGet(() -> enlister.enlist(router, operation).orElseThrow());
    }

    private StoredArguments currentArguments() {
        return new StoredArguments(
                values.writeArguments(method, call.getArguments()),
                threadContext.capture(method.omittedThreadLocals()));
    }

    /** Values that cannot be stored equal those of no earlier try. A try that gets them reports the problem. */
    private Optional<StoredArguments> storableArguments() {
        try {
            return Optional.of(currentArguments());
        } catch (IllegalArgumentException | IllegalStateException unstorable) {
            return Optional.empty();
        }
    }

    private @Nullable Object runIn(Enlistment enlistment) throws Throwable {
        Object result;
        try {
            if (!database.isSupported()) {
                throw refused(enlistment, "its database cannot store TCC records. Use PostgreSQL, MySQL or MariaDB");
            }
            StoredArguments arguments = currentArguments();
            received = arguments;
            guardIfLocked(enlistment);
            PersistenceContexts contexts = PersistenceContexts.suspend(call.getArguments());
            try {
                result = method.external()
                        ? runExternal(enlistment, arguments, contexts)
                        : runLocal(enlistment, arguments, contexts);
            } finally {
                contexts.resume();
            }
        } catch (Throwable e) {
            if (!mayHaveCommitted) {
                enlistment.rolledBack();
            }
            throw e;
        } finally {
            resource.scan().expectOpenBranch();
        }
        if (method.confirm() == null) {
            resource.group().recordTry(enlistment.branch(), method.name());
        }
        enlistment.prepared();
        return result;
    }

    private @Nullable Object runLocal(Enlistment enlistment, StoredArguments arguments, PersistenceContexts contexts)
            throws Throwable {
        return database.<@Nullable Object, Throwable>inTryTransaction(definition(enlistment), status -> {
            insert(enlistment, State.TRIED, arguments);
            Object result = proceed(enlistment, status, arguments, contexts);
            // The method itself may have acquired the first lock.
            guardIfLocked(enlistment);
            mayHaveCommitted = true;
            return result;
        });
    }

    /** The record's lock is held during the call, so that a cancel cannot run before the effect that it undoes. */
    private @Nullable Object runExternal(Enlistment enlistment, StoredArguments arguments, PersistenceContexts contexts)
            throws Throwable {
        // The record has the arguments of the first attempt, which may have changed them.
        String repeated = trying ? TccValues.format(method, arguments) : null;
        if (!trying) {
            database.inIndependentTransaction(TccDatabase.REQUIRES_NEW, status -> {
                insert(enlistment, State.TRYING, arguments);
                mayHaveCommitted = true;
                return true;
            });
            trying = true;
        }
        return database.<@Nullable Object, Throwable>inIndependentTransaction(definition(enlistment), status -> {
            if (database.store().state(enlistment.branch(), true).orElse(null) != State.TRYING) {
                trying = false;
                throw refused(enlistment, "it was cancelled before its try began, or an earlier attempt has ended it");
            }
            // Written first, so that its absence afterwards reveals a rollback by the database.
            database.store().setTried(enlistment.branch(), repeated, null);
            return proceed(enlistment, status, arguments, contexts);
        });
    }

    private void guardIfLocked(Enlistment enlistment) {
        // The coordinators know a step, so they keep the locks for it without a guard.
        if (!guarded && ScopeLocks.isAnyHeld(scope) && SagaContext.of(scope).isEmpty()) {
            guards.enlist(enlistment.branch());
            guarded = true;
        }
    }

    private void insert(Enlistment enlistment, State state, StoredArguments arguments) {
        String column = TccValues.format(method, arguments);

        if (!TccCalls.beginTry(() -> database.store().insert(enlistment, method.name(), state, column))) {
            throw refused(enlistment, "it has already been cancelled or tried; this call is late or a duplicate");
        }
    }

    private @Nullable Object proceed(
            Enlistment enlistment, TransactionStatus status, StoredArguments before, PersistenceContexts contexts)
            throws Throwable {
        Object result = TccCalls.run(enlistment.branch(), call::proceed);
        boolean mutable = Arrays.stream(call.getArguments()).anyMatch(TccTry::isMutable);
        if (mutable || method.storesResult()) {
            // JPA may assign ids and versions only at the flush.
            status.flush();
        }
        database.store().requireState(enlistment.branch(), State.TRIED);
        String changed = mutable ? changedArguments(before, contexts) : null;
        if (changed != null || method.storesResult()) {
            database.store().setTried(enlistment.branch(), changed, values.writeResult(method, result));
        }
        resource.scan().deferCallbacks(enlistment.branch());
        return result;
    }

    private static boolean isMutable(@Nullable Object value) {
        return value != null && !(value instanceof String) && !ClassUtils.isPrimitiveWrapper(value.getClass());
    }

    /** Returns the arguments to store; null if the try has not changed them. */
    private @Nullable String changedArguments(StoredArguments before, PersistenceContexts contexts) {
        List<String> after = values.writeArguments(method, call.getArguments());
        for (int i = 0; i < after.size(); i++) {
            if (!after.get(i).equals(before.texts().get(i)) && contexts.isSuspended(call.getArguments()[i])) {
                throw new IllegalStateException(
                        "The TCC branch '" + method.name() + "' changed its argument '" + method.valueName(i)
                                + "', which belongs to its caller's persistence context. That context has unsaved changes,"
                                + " so the try cannot flush it. Pass the id, and load the entity in the try");
            }
        }
        return after.equals(before.texts())
                ? null
                : TccValues.format(method, new StoredArguments(after, before.context()));
    }

    private TransactionDefinition definition(Enlistment enlistment) {
        DefaultTransactionDefinition definition = new DefaultTransactionDefinition(method.attribute());
        definition.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        definition.setReadOnly(false);
        if (!method.external() && definition.getTimeout() == TransactionDefinition.TIMEOUT_DEFAULT) {
            // The lock timeout of prepared branches does not apply, and the try may be waiting for its own global
            // transaction.
            definition.setTimeout(
                    (int) Math.min(MAX_TIMEOUT_SECONDS, enlistment.timeLeft().toSeconds() + 1));
        }
        definition.setName(method.type().getName() + "." + method.method().getName());
        return definition;
    }

    private BranchRefusedException refused(Enlistment enlistment, String reason) {
        return Guards.refuse(
                enlistment.branch().transaction(),
                "the TCC branch '" + method.name() + "' (" + enlistment.branch().branch() + ") did not run: " + reason);
    }
}
