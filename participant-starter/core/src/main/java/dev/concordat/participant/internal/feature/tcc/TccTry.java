package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.feature.lock.PlaceholderBranches;
import dev.concordat.participant.internal.jdbc.dialect.TccStore.State;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.context.ScopeLocks;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.participant.spi.Enlistment;
import java.util.Arrays;
import java.util.List;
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
    private final Enlistment enlistment;
    private final MethodInvocation call;
    private final PlaceholderBranches guards;
    private final BranchScope scope = BranchScope.current().orElseThrow();
    private boolean guarded;
    private boolean mayHaveCommitted;

    TccTry(
            TccMethod method,
            TccResource resource,
            TccValues values,
            Enlistment enlistment,
            MethodInvocation call,
            PlaceholderBranches guards) {
        this.guards = guards;
        this.method = method;
        this.resource = resource;
        this.database = resource.database();
        this.values = values;
        this.enlistment = enlistment;
        this.call = call;
    }

    @Nullable
    Object run(TccThreadContext threadContext) throws Throwable {
        Object result;
        try {
            if (!database.isSupported()) {
                throw refused("its database cannot store TCC records. Use PostgreSQL, MySQL or MariaDB");
            }
            StoredArguments arguments = new StoredArguments(
                    values.writeArguments(method, call.getArguments()),
                    threadContext.capture(method.omittedThreadLocals()));
            guardIfLocked();
            PersistenceContexts contexts = PersistenceContexts.suspend(call.getArguments());
            try {
                result = method.external() ? runExternal(arguments, contexts) : runLocal(arguments, contexts);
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

    private @Nullable Object runLocal(StoredArguments arguments, PersistenceContexts contexts) throws Throwable {
        return database.<@Nullable Object, Throwable>inTryTransaction(definition(), status -> {
            insert(State.TRIED, arguments);
            Object result = proceed(status, arguments, contexts);
            // The method itself may have acquired the first lock.
            guardIfLocked();
            mayHaveCommitted = true;
            return result;
        });
    }

    /** The record's lock is held during the call, so that a cancel cannot run before the effect that it undoes. */
    private @Nullable Object runExternal(StoredArguments arguments, PersistenceContexts contexts) throws Throwable {
        database.inIndependentTransaction(TccDatabase.REQUIRES_NEW, status -> {
            insert(State.TRYING, arguments);
            mayHaveCommitted = true;
            return true;
        });
        return database.<@Nullable Object, Throwable>inIndependentTransaction(definition(), status -> {
            if (database.store().state(enlistment.branch(), true).orElse(null) != State.TRYING) {
                throw refused("it was cancelled before its try began");
            }
            // Written first, so that its absence afterwards reveals a rollback by the database.
            database.store().setTried(enlistment.branch(), null, null);
            return proceed(status, arguments, contexts);
        });
    }

    private void guardIfLocked() {
        // The coordinators know a step, so they keep the locks for it without a guard.
        if (!guarded && ScopeLocks.isAnyHeld(scope) && SagaContext.of(scope).isEmpty()) {
            guards.enlist(enlistment.branch());
            guarded = true;
        }
    }

    private void insert(State state, StoredArguments arguments) {
        String column = TccValues.format(method, arguments);

        if (!TccCalls.beginTry(() -> database.store().insert(enlistment, method.name(), state, column))) {
            throw refused("it has already been cancelled or tried; this call is late or a duplicate");
        }
    }

    private @Nullable Object proceed(TransactionStatus status, StoredArguments before, PersistenceContexts contexts)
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

    private TransactionDefinition definition() {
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

    private BranchRefusedException refused(String reason) {
        return Guards.refuse(
                enlistment.branch().transaction(),
                "the TCC branch '" + method.name() + "' (" + enlistment.branch().branch() + ") did not run: " + reason);
    }
}
