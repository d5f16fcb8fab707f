package dev.concordat.participant.internal.transaction.context;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Tracks the callbacks of one scope that wait for the outcome, and the resources that are kept for them. Spring would have run
 * those callbacks before it released the resources of their local transaction. Thread-safe.
 */
public final class PendingCallbacks {

    private static final ScopedLocal<PendingCallbacks> RUNNING = new ScopedLocal<>();

    private final Set<TransactionSynchronization> pending = Collections.newSetFromMap(new IdentityHashMap<>(2));
    private final CopyOnWriteArrayList<Resource> resources = new CopyOnWriteArrayList<>();
    private final AtomicBoolean awaitsEnd = new AtomicBoolean();

    /** Something that the callbacks may need. */
    public interface Resource {

        /** Called whenever the last pending callback has run. */
        void afterCallbacks();

        /** Whether the scope's transaction still uses it, so that a callback could not get it now. */
        boolean isUsedBy(BranchScope scope);
    }

    /** Returns the resources of the thread's scope, or else of the scope whose callback the thread runs. */
    public static List<Resource> currentResources() {
        BranchScope scope = ThreadBinding.currentScope();
        PendingCallbacks current = scope == null ? RUNNING.get() : scope.pendingCallbacks();
        return current == null ? List.of() : current.resources;
    }

    /** Whether the callbacks of this scope must wait for one of their resources. */
    public static boolean mustWait(BranchScope scope) {
        return scope.pendingCallbacks().resources.stream().anyMatch(resource -> resource.isUsedBy(scope));
    }

    public void keep(Resource resource) {
        resources.addIfAbsent(resource);
    }

    /** Adds an empty callback that is pending until the initiator's method or the incoming call has ended. */
    public void awaitEndOf(BranchScope scope) {
        if (awaitsEnd.getAndSet(true)) {
            return;
        }
        End end = new End();
        add(end);
        scope.extend(end);
        scope.completion().outcome().ifPresent(outcome -> {
            var unused = outcome.whenComplete((committed, failure) -> remove(end));
        });
    }

    private final class End implements TransactionSynchronization, ScopeExtension {

        @Override
        public void afterResponse(boolean mayCommit) {
            remove(this);
        }
    }

    public synchronized boolean isEmpty() {
        return pending.isEmpty();
    }

    synchronized void add(TransactionSynchronization callback) {
        pending.add(callback);
    }

    BranchScope.Binding bind() {
        return RUNNING.bind(this);
    }

    void remove(TransactionSynchronization callback) {
        if (removeLast(callback)) {
            resources.forEach(Resource::afterCallbacks);
        }
    }

    private synchronized boolean removeLast(TransactionSynchronization callback) {
        return pending.remove(callback) && pending.isEmpty();
    }
}
