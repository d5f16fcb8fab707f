package dev.concordat.participant.internal.tcc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.TccCalls;
import dev.concordat.participant.internal.lock.LockGuards;
import dev.concordat.participant.internal.tcc.TccStore.State;
import dev.concordat.participant.spi.Enlistment;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;

/** Runs one try in a global transaction. It votes {@code prepared} once its work and its record are committed. */
final class TccTry {

    private final TccMethod method;
    private final TccResource resource;
    private final TccDatabase database;
    private final TccValues values;
    private final Enlistment enlistment;
    private final MethodInvocation call;
    private final LockGuards guards;
    private final BranchScope scope = BranchScope.current().orElseThrow();
    private boolean guarded;
    private boolean mayHaveCommitted;

    TccTry(
            TccMethod method,
            TccResource resource,
            TccValues values,
            Enlistment enlistment,
            MethodInvocation call,
            LockGuards guards) {
        this.guards = guards;
        this.method = method;
        this.resource = resource;
        this.database = resource.database();
        this.values = values;
        this.enlistment = enlistment;
        this.call = call;
    }

    @Nullable
    Object run() throws Throwable {
        Object result;
        try {
            if (!database.isSupported()) {
                throw refused("its database cannot store TCC records. Use PostgreSQL, MySQL or MariaDB");
            }
            String arguments = values.writeArguments(method, call.getArguments());
            guardIfLocked();
            result = method.external() ? external(arguments) : local(arguments);
        } catch (Throwable e) {
            if (!mayHaveCommitted) {
                enlistment.rolledBack();
            }
            throw e;
        } finally {
            resource.scan().expectOpenBranch();
        }
        if (method.confirm() == null) {
            resource.group().tried(enlistment.branch(), method.name());
        }
        enlistment.prepared();
        return result;
    }

    private @Nullable Object local(String arguments) throws Throwable {
        return database.<@Nullable Object, Throwable>asTry(definition(), status -> {
            insert(State.TRIED, arguments);
            Object result = proceed(status);
            // The method itself may have acquired the first lock.
            guardIfLocked();
            mayHaveCommitted = true;
            return result;
        });
    }

    /** The record's lock is held during the call, so that a cancel cannot run before the effect that it undoes. */
    private @Nullable Object external(String arguments) throws Throwable {
        database.independently(TccDatabase.NEW, status -> {
            insert(State.TRYING, arguments);
            mayHaveCommitted = true;
            return true;
        });
        return database.<@Nullable Object, Throwable>independently(definition(), status -> {
            if (database.store().state(enlistment.branch(), true).orElse(null) != State.TRYING) {
                throw refused("it was cancelled before its try began");
            }
            // Written first, so that its absence afterwards reveals a rollback by the database.
            database.store().setTried(enlistment.branch(), null);
            return proceed(status);
        });
    }

    private void guardIfLocked() {
        if (!guarded && scope.hasLocked()) {
            guards.enlist(enlistment.branch());
            guarded = true;
        }
    }

    private void insert(State state, String arguments) {

        if (!TccCalls.beginTry(() -> database.store().insert(enlistment, method.name(), state, arguments))) {
            throw refused("it has already been cancelled or tried; this call is late or a duplicate");
        }
    }

    private @Nullable Object proceed(TransactionStatus status) throws Throwable {
        Object result = TccCalls.run(enlistment.branch(), call::proceed);
        if (method.storesResult()) {
            // JPA may assign ids and versions only at the flush.
            status.flush();
        }
        database.store().requireState(enlistment.branch(), State.TRIED);
        if (method.storesResult()) {
            database.store().setTried(enlistment.branch(), values.writeResult(method, result));
        }
        resource.scan().deferCallbacks(enlistment.branch());
        return result;
    }

    private TransactionDefinition definition() {
        DefaultTransactionDefinition definition = new DefaultTransactionDefinition(method.attribute());
        definition.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        definition.setReadOnly(false);
        if (!method.external() && definition.getTimeout() == TransactionDefinition.TIMEOUT_DEFAULT) {
            // The lock timeout of prepared branches does not apply, and the try may be waiting for its own global
            // transaction.
            definition.setTimeout(
                    (int) Math.min(Integer.MAX_VALUE, enlistment.timeLeft().toSeconds() + 1));
        }
        definition.setName(method.type().getName() + "." + method.method().getName());
        return definition;
    }

    private BranchRefusedException refused(String reason) {
        return new BranchRefusedException(
                enlistment.branch().transaction(),
                "the TCC branch '" + method.name() + "' (" + enlistment.branch().branch() + ") did not run: " + reason,
                null);
    }
}
