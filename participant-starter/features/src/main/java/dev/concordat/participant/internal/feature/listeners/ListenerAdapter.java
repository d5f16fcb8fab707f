package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.EarlyCallbacks;
import dev.concordat.participant.internal.transaction.context.RegisteredThreadLocals;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.context.ApplicationEvent;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalApplicationListenerMethodAdapter;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Receives the events of one {@code @TransactionalEventListener} method. Inside a global transaction it captures the
 * publisher's thread locals, and passes the event to the {@link ScopeCallbacks} if there are any. Thread-safe.
 */
final class ListenerAdapter extends TransactionalApplicationListenerMethodAdapter {

    private final RegisteredThreadLocals threadLocals;
    private final List<SynchronizationCallback> callbacks = new CopyOnWriteArrayList<>();

    ListenerAdapter(String beanName, Class<?> type, Method method, RegisteredThreadLocals threadLocals) {
        super(beanName, type, method);
        this.threadLocals = threadLocals;
    }

    @Override
    public void addCallback(SynchronizationCallback callback) {
        super.addCallback(callback);
        callbacks.add(callback);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        ScopeCallbacks global = ScopeCallbacks.current().orElse(null);
        boolean local = ScopeCallbacks.isInLocalTransaction();
        boolean reactive = !local && event.getSource() instanceof TransactionContext;
        if (reactive || BranchScope.current().isEmpty()) {
            super.onApplicationEvent(event);
        } else if (global == null && !local) {
            if (!isDefaultExecution() && shouldHandle(event)) {
                EarlyCallbacks.rejectWithoutLocalTransaction(getListenerId());
            }
            super.onApplicationEvent(event);
        } else if (getTransactionPhase() == TransactionPhase.BEFORE_COMMIT) {
            if (global == null || local) {
                TransactionSynchronizationManager.registerSynchronization(new BeforeCommit(event));
            } else {
                RegisteredThreadLocals.Snapshot publisher = threadLocals.capture();
                global.addBeforeCommit(() -> publisher.run(() -> deliver(event)));
            }
        } else if (global == null) {
            TransactionSynchronizationManager.registerSynchronization(new AfterCompletion(event));
        } else {
            global.add(new AfterCompletion(event));
        }
    }

    private void deliver(ApplicationEvent event) {
        callbacks.forEach(callback -> callback.preProcessEvent(event));
        try {
            processEvent(event);
        } catch (RuntimeException | Error failure) {
            callbacks.forEach(callback -> callback.postProcessEvent(event, failure));
            throw failure;
        }
        callbacks.forEach(callback -> callback.postProcessEvent(event, null));
    }

    /** Runs inside the local transaction, which the listener may need. */
    private final class BeforeCommit implements TransactionSynchronization {

        private final ApplicationEvent event;

        BeforeCommit(ApplicationEvent event) {
            this.event = event;
        }

        @Override
        public int getOrder() {
            return ListenerAdapter.this.getOrder();
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            deliver(event);
        }
    }

    private final class AfterCompletion implements EarlyCallbacks.Listener {

        private final ApplicationEvent event;
        private final RegisteredThreadLocals.Snapshot publisher = threadLocals.capture();

        AfterCompletion(ApplicationEvent event) {
            this.event = event;
        }

        @Override
        public int getOrder() {
            return ListenerAdapter.this.getOrder();
        }

        @Override
        public void afterCompletion(int status) {
            boolean due = switch (getTransactionPhase()) {
                case AFTER_COMMIT -> status == STATUS_COMMITTED;
                case AFTER_ROLLBACK -> status == STATUS_ROLLED_BACK;
                case AFTER_COMPLETION -> true;
                case BEFORE_COMMIT -> false;
            };
            if (due) {
                publisher.run(() -> deliver(event));
            }
        }
    }
}
