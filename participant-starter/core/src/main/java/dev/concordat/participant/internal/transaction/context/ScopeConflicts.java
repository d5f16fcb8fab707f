package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.ExceptionMap;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.Conflict;
import dev.concordat.participant.internal.transaction.branch.ConflictReport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a scope has failed on a conflict with another transaction. An application may turn the conflict into any
 * status, or into an exception without a cause. So a conflict stays <em>open</em> until its thread continues with another
 * statement or call, and explains a failure until then. A <em>final</em> one explains it whatever follows. Thread-safe.
 */
public final class ScopeConflicts {

    /** A call's response may arrive on another thread than the one that sent it, and either may continue. */
    private record Open(
            Conflict conflict,
            Thread sender,
            Thread receiver,
            @Nullable Object request) {

        boolean isOvercomeBy(Thread thread, @Nullable Object next) {
            return sender.equals(thread) || receiver.equals(thread) || (next != null && next.equals(request));
        }
    }

    private final BranchScope scope;
    private final List<Open> open = new CopyOnWriteArrayList<>();
    private final ExceptionMap<Conflict> marked = new ExceptionMap<>();
    private volatile @Nullable Conflict finalConflict;
    private volatile boolean independentCommit;

    ScopeConflicts(BranchScope scope) {
        this.scope = scope;
    }

    /** Records that a resource has failed with this exception because of a conflict. */
    public void record(Conflict conflict, Throwable failure) {
        mark(failure, conflict);
        recordLocal(conflict);
    }

    /** Lets the exception of a resource or a client show its conflict in this scope, whatever work follows it. */
    public void mark(Throwable failure, Conflict conflict) {
        marked.computeIfAbsent(failure, () -> conflict);
    }

    /** Records the exception of local work, which the application may yet catch. */
    public void onLocalFailure(Throwable thrown) {
        conflictIn(thrown).ifPresent(this::recordLocal);
    }

    /** Optional work explains a failure only through its exception. */
    private void recordLocal(Conflict conflict) {
        if (!LocalWorkResolver.isTolerated()) {
            onWork();
            open.add(new Open(conflict, Thread.currentThread(), Thread.currentThread(), null));
        }
    }

    /** Records an exception that has left a handler or a task, so that later work does not overcome its conflict. */
    public void onUnhandled(@Nullable Throwable thrown) {
        conflictIn(thrown).or(this::openOnThisThread).ifPresent(conflict -> finalConflict = conflict);
    }

    private Optional<Conflict> openOnThisThread() {
        return open.stream()
                .filter(each -> each.isOvercomeBy(Thread.currentThread(), null))
                .map(Open::conflict)
                .findFirst();
    }

    /** Records that the current thread has continued with local work. */
    public void onWork() {
        onCall(null);
    }

    /** Records that the current thread opens a call. {@code request} is equal for a call and its retry. */
    public void onCall(@Nullable Object request) {
        if (!open.isEmpty()) {
            open.removeIf(each -> each.isOvercomeBy(Thread.currentThread(), request));
        }
    }

    /** Records the response to a call that {@code sender} has opened. */
    public void onResponse(ConflictReport report, Thread sender, Object request) {
        if (report.independentCommit()) {
            independentCommit = true;
        }
        Conflict conflict = report.conflict();
        if (conflict != null) {
            open.add(new Open(conflict, sender, Thread.currentThread(), request));
        }
    }

    /** Records a conflict because of which the transaction can only abort. */
    public void recordFinal(Conflict conflict) {
        finalConflict = conflict;
    }

    /** Passes the end of an independent global transaction to the scopes that this thread has suspended for it. */
    public static void reportToSuspended(ConflictReport report, @Nullable Throwable thrown) {
        Conflict conflict = report.conflict();
        ThreadBinding.forEachScope(outer -> {
            outer.conflicts().onResponse(report, Thread.currentThread(), report);
            if (thrown != null && conflict != null) {
                outer.conflicts().mark(thrown, conflict);
            }
        });
    }

    /** Returns what the response of a call reports. A success may have an error in its body, so it reports an open conflict too. */
    public ConflictReport report() {
        return new ConflictReport(explain(null).orElse(null), independentCommit);
    }

    /** Returns the conflict that explains the scope's failure; {@code thrown} is its exception, if known. */
    public Optional<Conflict> explain(@Nullable Throwable thrown) {
        return scope.branches()
                .globalAbortCause()
                .filter(cause -> cause.is(AbortCode.DEADLOCK))
                .map(cause -> Conflict.DEADLOCK)
                .or(() -> Optional.ofNullable(finalConflict))
                .or(() -> conflictIn(thrown))
                .or(() -> open.stream().map(Open::conflict).findFirst());
    }

    /** Returns the conflict that the exception or one of its causes shows. */
    public Optional<Conflict> conflictIn(@Nullable Throwable thrown) {
        // A version check also fails on a row that this transaction has already prepared, in every attempt.
        return marked.find(thrown)
                .or(() -> ConflictExceptions.find(thrown))
                .filter(conflict ->
                        conflict != Conflict.VERSION || scope.failureHint().isEmpty());
    }

    /** Whether another global transaction may have committed inside this scope or its calls. */
    public boolean hasIndependentCommit() {
        return independentCommit;
    }
}
