package dev.concordat.verification.probe;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.History.View;
import dev.concordat.verification.probe.Step.Answer;
import dev.concordat.verification.probe.Step.Border;
import dev.concordat.verification.probe.Step.End;
import dev.concordat.verification.probe.Step.Means;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.probe.Step.Store;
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
    private final Locals locals;
    private final Writes writes;
    private final Clients clients;
    private final WorkerThreads threads;
    private final Retries retries;
    private final Scopes scopes;
    private final ObjectProvider<TicketDriver> tickets;

    Interpreter(
            @Value("${spring.application.name}") String name,
            Locals locals,
            Writes writes,
            Clients clients,
            WorkerThreads threads,
            Retries retries,
            Scopes scopes,
            ObjectProvider<TicketDriver> tickets) {
        this.self = Service.valueOf(name.toUpperCase(Locale.ROOT));
        this.locals = locals;
        this.writes = writes;
        this.clients = clients;
        this.threads = threads;
        this.retries = retries;
        this.scopes = scopes;
        this.tickets = tickets;
    }

    /** Runs the whole plan as its initiator. */
    void run(Plan plan, Notes notes) {
        global(null, scopeOf(plan), plan.steps(), plan.end() == End.THROW, notes);
    }

    private Consumer<Runnable> scopeOf(Plan plan) {
        if (plan.converses()) {
            return plan.toleratesLostCalls() ? scopes::converseTolerant : scopes::converse;
        }
        return plan.toleratesLostCalls() ? scopes::runTolerant : scopes::run;
    }

    private @Nullable RuntimeException global(
            @Nullable Unit parent, Consumer<Runnable> scope, List<Step> steps, boolean fails, Notes notes) {
        Unit unit = notes.open(parent, Unit.Kind.GLOBAL, "global");
        AtomicReference<String> id = new AtomicReference<>("");
        try {
            scope.accept(() -> {
                id.set(GlobalTransactionContext.current().orElseThrow().id().toString());
                notes.scope(unit, id.get(), View.UNKNOWN);
                run(steps, unit, notes);
                notes.reached(Moment.WORK_DONE);
                if (fails) {
                    throw new PlannedException("end of the global transaction");
                }
            });
            notes.ended(unit);
            notes.scope(unit, id.get(), View.RETURNED);
            return null;
        } catch (RuntimeException e) {
            notes.failed(unit, e);
            notes.scope(unit, id.get(), e instanceof UnknownOutcomeException ? View.UNKNOWN : View.FAILED);
            return e;
        }
    }

    void run(List<Step> steps, Unit unit, Notes notes) {
        steps.forEach(step -> run(step, unit, notes));
    }

    private void run(Step step, Unit unit, Notes notes) {
        switch (step) {
            case Step.Write write -> write(write, unit, notes);
            case Step.Local local -> local(local, unit, notes);
            case Step.Call call -> call(call, unit, notes);
            case Step.Together together ->
                threads.together(
                        together.threads(),
                        together.steps().stream()
                                .<Runnable>map(each -> () -> inThread(each, unit, notes))
                                .toList());
            case Step.Ticketing ticketing -> ticketing(ticketing, unit, notes);
            case Step.Again again -> again(again, unit, notes);
            case Step.Apart apart -> apart(apart, unit, notes);
        }
    }

    private void inThread(Step step, Unit unit, Notes notes) {
        // The unit stays open until the thread finishes, so that the run is not verified earlier.
        Unit thread = notes.open(unit, Unit.Kind.CALL, "thread");
        try {
            run(step, thread, notes);
        } finally {
            notes.ended(thread);
        }
    }

    private void write(Step.Write write, Unit around, Notes notes) {
        if (write.means().isTcc()) {
            tcc(write, around, notes);
        } else if (write.means().isOutside()) {
            alone(write, around, notes);
        } else {
            writes.write(write.store(), meansIn(around, write.means()), notes.run(), mark(write, around, notes));
        }
    }

    /** Like a call, a TCC branch is not part of the local transaction around it. Without a global one it is skipped. */
    private void tcc(Step.Write write, Unit around, Notes notes) {
        if (GlobalTransactionContext.current().isPresent()) {
            Unit branch = notes.open(around, Unit.Kind.CALL, "TCC branch");
            try {
                alone(write, branch, notes);
            } finally {
                notes.ended(branch);
            }
        }
    }

    private void alone(Step.Write write, Unit around, Notes notes) {
        Unit unit = notes.open(around, Unit.Kind.LOCAL, "write by " + write.means());
        try {
            String mark = mark(write, unit, notes);
            Locals.inside(write.store(), () -> writes.write(write.store(), write.means(), notes.run(), mark));
            notes.ended(unit);
        } catch (RuntimeException e) {
            failedAtCommit(unit, write.store(), e, notes);
            throw e;
        }
    }

    private void ticketing(Step.Ticketing step, Unit around, Notes notes) {
        TicketOperation operation = step.operation();
        Unit.Kind kind = operation == TicketOperation.GIVE_AWAY ? Unit.Kind.LOCAL_NEW : Unit.Kind.LOCAL;
        Unit unit = notes.open(around, kind, operation.name());
        try {
            tickets.getObject().execute(step, self, unit, notes, () -> run(step.steps(), unit, notes));
            notes.ended(unit);
        } catch (RuntimeException e) {
            failedAtCommit(unit, operation.store(), e, notes);
            throw e;
        }
    }

    /** A server that is killed during a local commit may have committed. */
    private void failedAtCommit(Unit unit, Store store, RuntimeException failure, Notes notes) {
        notes.failed(unit, (writes.lostMariaDb(store, failure) ? Journal.IN_DOUBT : "") + failure + cause(failure));
    }

    private static String cause(RuntimeException failure) {
        Throwable root = NestedExceptionUtils.getRootCause(failure);
        return root == null ? "" : ", caused by " + root;
    }

    private String mark(Step.Write write, Unit unit, Notes notes) {
        return notes.write(unit, new Place(self, write.store()));
    }

    /** Outside a global transaction, replaces a raw COMMIT and a message, which a rollback does not undo there. */
    private static Means meansIn(Unit around, Means means) {
        boolean replaced = (means == Means.RAW_COMMIT && isIndependent(around))
                || (means == Means.MESSAGE && GlobalTransactionContext.current().isEmpty());
        return replaced ? Means.JDBC : means;
    }

    private void local(Step.Local local, Unit around, Notes notes) {
        Unit unit = notes.open(
                around,
                local.border() == Border.REQUIRES_NEW ? Unit.Kind.LOCAL_NEW : Unit.Kind.LOCAL,
                "local " + local.store() + " " + local.border() + " ends by " + local.end());
        AtomicBoolean committing = new AtomicBoolean();
        try {
            locals.run(local.store(), local.border(), status -> {
                run(local.steps(), unit, notes);
                end(local, unit, status);
                committing.set(status.isNewTransaction() && !status.isRollbackOnly());
            });
            if (local.end() == End.ROLLBACK_ONLY) {
                notes.failed(unit, new PlannedException(local.end().toString()));
            } else {
                notes.ended(unit);
            }
        } catch (RuntimeException e) {
            if (committing.get()) {
                failedAtCommit(unit, local.store(), e, notes);
            } else {
                notes.failed(unit, e);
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
        return Belonging.of(unit).global() == null;
    }

    private void call(Step.Call call, Unit around, Notes notes) {
        Unit unit = notes.call(around, call);
        try {
            clients.call(
                    call.client(), FaultyWays.base(call.way(), notes.url(call.service())), notes.run(), unit.number());
            notes.ended(unit);
        } catch (RuntimeException e) {
            notes.failed(unit, e);
            if (!call.caught()) {
                throw e;
            }
        }
    }

    private void again(Step.Again again, Unit unit, Notes notes) {
        AtomicInteger attempts = new AtomicInteger();
        retries.run(() -> run(attempts.getAndIncrement() == 0 ? failing(again.step()) : again.step(), unit, notes));
    }

    /** Returns a variant of the step that always fails, for the first attempt. */
    private static Step failing(Step step) {
        return switch (step) {
            case Step.Local local -> new Step.Local(local.store(), local.border(), local.steps(), End.THROW, false);
            case Step.Call call ->
                new Step.Call(
                        call.service(), call.client(), call.way(), call.handler(), call.steps(), Answer.FAILED, false);
            default -> throw new IllegalArgumentException("cannot fail on purpose: " + step);
        };
    }

    private void apart(Step.Apart apart, Unit around, Notes notes) {
        switch (apart.scope()) {
            case REQUIRED -> joined(apart, around, notes);
            case REQUIRES_NEW -> begun(apart, scopes::runNew, around, notes);
            case NOT_SUPPORTED -> {
                Unit unit = notes.open(around, Unit.Kind.APART, "outside of a global transaction");
                try {
                    scopes.runWithout(() -> run(apart.steps(), unit, notes));
                } finally {
                    notes.ended(unit);
                }
            }
        }
    }

    private void begun(Step.Apart apart, Consumer<Runnable> scope, Unit around, Notes notes) {
        RuntimeException failure = global(around, scope, apart.steps(), apart.fails(), notes);
        if (failure != null && !apart.fails()) {
            throw failure;
        }
    }

    private void joined(Step.Apart apart, Unit around, Notes notes) {
        if (GlobalTransactionContext.current().isEmpty()) {
            begun(apart, scopes::run, around, notes);
            return;
        }
        try {
            scopes.run(() -> {
                run(apart.steps(), around, notes);
                if (apart.fails()) {
                    throw new PlannedException("end of an inner scope");
                }
            });
        } catch (RuntimeException e) {
            if (!apart.fails()) {
                throw e;
            }
        }
    }
}
