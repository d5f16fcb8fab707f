package dev.concordat.verification.probe;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.History.View;
import dev.concordat.verification.probe.Step.Boundary;
import dev.concordat.verification.probe.Step.End;
import dev.concordat.verification.probe.Step.Response;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.probe.Step.WriteMethod;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionStatus;

/** Executes the steps of a plan in this service and records the result of each. */
@Component
class Interpreter {

    private final Service self;
    private final LocalTransactionRunner localTransactionRunner;
    private final Writes writes;
    private final Clients clients;
    private final WorkerThreads threads;
    private final Retries retries;
    private final Scopes scopes;
    private final ObjectProvider<TicketDriver> tickets;

    Interpreter(
            @Value("${spring.application.name}") String name,
            LocalTransactionRunner localTransactionRunner,
            Writes writes,
            Clients clients,
            WorkerThreads threads,
            Retries retries,
            Scopes scopes,
            ObjectProvider<TicketDriver> tickets) {
        this.self = Service.valueOf(name.toUpperCase(Locale.ROOT));
        this.localTransactionRunner = localTransactionRunner;
        this.writes = writes;
        this.clients = clients;
        this.threads = threads;
        this.retries = retries;
        this.scopes = scopes;
        this.tickets = tickets;
    }

    /** Runs the whole plan as its initiator. */
    void run(Plan plan, RunRecorder runRecorder) {
        global(null, scopeOf(plan), plan.steps(), plan.end() == End.THROW, runRecorder);
    }

    private Consumer<Runnable> scopeOf(Plan plan) {
        if (plan.converses()) {
            return plan.toleratesLostCalls() ? scopes::converseTolerant : scopes::converse;
        }
        return plan.toleratesLostCalls() ? scopes::runTolerant : scopes::run;
    }

    private @Nullable RuntimeException global(
            @Nullable Unit parent, Consumer<Runnable> scope, List<Step> steps, boolean fails, RunRecorder runRecorder) {
        Unit unit = runRecorder.open(parent, Unit.Kind.GLOBAL, "global");
        AtomicReference<String> id = new AtomicReference<>("");
        try {
            scope.accept(() -> {
                id.set(GlobalTransactionContext.current().orElseThrow().id().toString());
                runRecorder.scope(unit, id.get(), View.UNKNOWN);
                run(steps, unit, runRecorder);
                runRecorder.reached(KillPoint.WORK_DONE);
                if (fails) {
                    throw new PlannedException("end of the global transaction");
                }
            });
            runRecorder.ended(unit);
            runRecorder.scope(unit, id.get(), View.RETURNED);
            return null;
        } catch (RuntimeException e) {
            runRecorder.failed(unit, e);
            runRecorder.scope(unit, id.get(), e instanceof UnknownOutcomeException ? View.UNKNOWN : View.FAILED);
            return e;
        }
    }

    void run(List<Step> steps, Unit unit, RunRecorder runRecorder) {
        steps.forEach(step -> run(step, unit, runRecorder));
    }

    private void run(Step step, Unit unit, RunRecorder runRecorder) {
        switch (step) {
            case Step.Write write -> write(write, unit, runRecorder);
            case Step.Local local -> local(local, unit, runRecorder);
            case Step.Call call -> call(call, unit, runRecorder);
            case Step.Parallel parallel ->
                threads.together(
                        parallel.threads(),
                        parallel.steps().stream()
                                .<Runnable>map(each -> () -> inThread(each, unit, runRecorder))
                                .toList());
            case Step.Ticketing ticketing -> ticketing(ticketing, unit, runRecorder);
            case Step.Retry repeated -> retry(repeated, unit, runRecorder);
            case Step.SeparateScope separateScope -> runSeparately(separateScope, unit, runRecorder);
        }
    }

    private void inThread(Step step, Unit unit, RunRecorder runRecorder) {
        // The unit stays open until the thread finishes, so that the run is not verified earlier.
        Unit thread = runRecorder.open(unit, Unit.Kind.CALL, "thread");
        try {
            run(step, thread, runRecorder);
        } finally {
            runRecorder.ended(thread);
        }
    }

    private void write(Step.Write write, Unit around, RunRecorder runRecorder) {
        if (write.means().isTcc()) {
            tcc(write, around, runRecorder);
        } else if (write.means().isOutside()) {
            writeWithoutTransaction(write, around, runRecorder);
        } else {
            writes.write(
                    write.store(), meansIn(around, write.means()), runRecorder.run(), mark(write, around, runRecorder));
        }
    }

    /** Like a call, a TCC branch is not part of the local transaction around it. Without a global one it is skipped. */
    private void tcc(Step.Write write, Unit around, RunRecorder runRecorder) {
        if (GlobalTransactionContext.current().isPresent()) {
            Unit branch = runRecorder.open(around, Unit.Kind.CALL, "TCC branch");
            try {
                writeWithoutTransaction(write, branch, runRecorder);
            } finally {
                runRecorder.ended(branch);
            }
        }
    }

    private void writeWithoutTransaction(Step.Write write, Unit around, RunRecorder runRecorder) {
        Unit unit = runRecorder.open(around, Unit.Kind.LOCAL, "write by " + write.means());
        try {
            String mark = mark(write, unit, runRecorder);
            LocalTransactionRunner.inside(
                    write.store(), () -> writes.write(write.store(), write.means(), runRecorder.run(), mark));
            runRecorder.ended(unit);
        } catch (RuntimeException e) {
            failedAtCommit(unit, write.store(), e, runRecorder);
            throw e;
        }
    }

    private void ticketing(Step.Ticketing step, Unit around, RunRecorder runRecorder) {
        TicketOperation operation = step.operation();
        Unit.Kind kind = operation == TicketOperation.GIVE_AWAY ? Unit.Kind.LOCAL_NEW : Unit.Kind.LOCAL;
        Unit unit = runRecorder.open(around, kind, operation.name());
        try {
            tickets.getObject().execute(step, self, unit, runRecorder, () -> run(step.steps(), unit, runRecorder));
            runRecorder.ended(unit);
        } catch (RuntimeException e) {
            failedAtCommit(unit, operation.store(), e, runRecorder);
            throw e;
        }
    }

    /** A server that is killed during a local commit may have committed. */
    private void failedAtCommit(Unit unit, Store store, RuntimeException failure, RunRecorder runRecorder) {
        runRecorder.failed(
                unit, (writes.lostMariaDb(store, failure) ? Journal.IN_DOUBT : "") + failure + cause(failure));
    }

    private static String cause(RuntimeException failure) {
        Throwable root = NestedExceptionUtils.getRootCause(failure);
        return root == null ? "" : ", caused by " + root;
    }

    private String mark(Step.Write write, Unit unit, RunRecorder runRecorder) {
        return runRecorder.write(unit, new Place(self, write.store()));
    }

    /** Outside a global transaction, replaces a raw COMMIT and a message, which a rollback does not undo there. */
    private static WriteMethod meansIn(Unit around, WriteMethod writeMethod) {
        boolean replaced = (writeMethod == WriteMethod.RAW_COMMIT && isIndependent(around))
                || (writeMethod == WriteMethod.MESSAGE
                        && GlobalTransactionContext.current().isEmpty());
        return replaced ? WriteMethod.JDBC : writeMethod;
    }

    private void local(Step.Local local, Unit around, RunRecorder runRecorder) {
        Unit unit = runRecorder.open(
                around,
                local.boundary() == Boundary.REQUIRES_NEW ? Unit.Kind.LOCAL_NEW : Unit.Kind.LOCAL,
                "local " + local.store() + " " + local.boundary() + " ends by " + local.end());
        AtomicBoolean committing = new AtomicBoolean();
        try {
            localTransactionRunner.run(local.store(), local.boundary(), status -> {
                run(local.steps(), unit, runRecorder);
                end(local, unit, status);
                committing.set(status.isNewTransaction() && !status.isRollbackOnly());
            });
            if (local.end() == End.ROLLBACK_ONLY) {
                runRecorder.failed(unit, new PlannedException(local.end().toString()));
            } else {
                runRecorder.ended(unit);
            }
        } catch (RuntimeException e) {
            if (committing.get()) {
                failedAtCommit(unit, local.store(), e, runRecorder);
            } else {
                runRecorder.failed(unit, e);
            }
            if (!local.caught()) {
                throw e;
            }
        }
    }

    private void end(Step.Local local, Unit unit, TransactionStatus status) {
        switch (local.end()) {
            case RETURN -> {}
            case THROW -> throw new PlannedException("end of a local transaction");
            case ROLLBACK_ONLY -> status.setRollbackOnly();
            case SWALLOWED_ERROR -> {
                // Without a prepare, the database would roll back silently.
                if (!isIndependent(unit)) {
                    writes.failUnseen(local.store());
                }
            }
            case KILLED -> writes.killSession(local.store());
        }
    }

    private static boolean isIndependent(Unit unit) {
        return EnclosingUnits.of(unit).global() == null;
    }

    private void call(Step.Call call, Unit around, RunRecorder runRecorder) {
        Unit unit = runRecorder.call(around, call);
        try {
            clients.call(call, () -> runRecorder.url(call.service()), runRecorder.run(), unit.number());
            runRecorder.ended(unit);
        } catch (RuntimeException e) {
            runRecorder.failed(unit, e);
            if (!call.caught()) {
                throw e;
            }
        }
    }

    private void retry(Step.Retry repeated, Unit unit, RunRecorder runRecorder) {
        AtomicInteger attempts = new AtomicInteger();
        retries.run(() ->
                run(attempts.getAndIncrement() == 0 ? failing(repeated.step()) : repeated.step(), unit, runRecorder));
    }

    /** Returns a variant of the step that always fails, for the first attempt. */
    private static Step failing(Step step) {
        return switch (step) {
            case Step.Local local -> new Step.Local(local.store(), local.boundary(), local.steps(), End.THROW, false);
            case Step.Call call ->
                new Step.Call(
                        call.service(),
                        call.client(),
                        call.networkFault(),
                        call.handler(),
                        call.steps(),
                        Response.FAILED,
                        false);
            default -> throw new IllegalArgumentException("cannot fail on purpose: " + step);
        };
    }

    private void runSeparately(Step.SeparateScope separateScope, Unit around, RunRecorder runRecorder) {
        switch (separateScope.scope()) {
            case REQUIRED -> joined(separateScope, around, runRecorder);
            case REQUIRES_NEW -> begun(separateScope, scopes::runNew, around, runRecorder);
            case NOT_SUPPORTED -> {
                Unit unit = runRecorder.open(around, Unit.Kind.APART, "outside of a global transaction");
                try {
                    scopes.runWithout(() -> run(separateScope.steps(), unit, runRecorder));
                } finally {
                    runRecorder.ended(unit);
                }
            }
        }
    }

    private void begun(
            Step.SeparateScope separateScope, Consumer<Runnable> scope, Unit around, RunRecorder runRecorder) {
        RuntimeException failure = global(around, scope, separateScope.steps(), separateScope.fails(), runRecorder);
        if (failure != null && !separateScope.fails()) {
            throw failure;
        }
    }

    private void joined(Step.SeparateScope separateScope, Unit around, RunRecorder runRecorder) {
        if (GlobalTransactionContext.current().isEmpty()) {
            begun(separateScope, scopes::run, around, runRecorder);
            return;
        }
        try {
            scopes.run(() -> {
                run(separateScope.steps(), around, runRecorder);
                if (separateScope.fails()) {
                    throw new PlannedException("end of an inner scope");
                }
            });
        } catch (RuntimeException e) {
            if (!separateScope.fails()) {
                throw e;
            }
        }
    }
}
