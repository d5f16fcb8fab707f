package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.LocalTransactions.LocalTransaction;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.hibernate.event.spi.PostCommitDeleteEventListener;
import org.hibernate.event.spi.PostCommitInsertEventListener;
import org.hibernate.event.spi.PostCommitUpdateEventListener;
import org.hibernate.event.spi.PostDeleteEvent;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostUpdateEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/** Delivers a branch's events to Hibernate's post-commit listeners after the global outcome. An abort counts as a failed commit. */
final class PostCommitEvents implements Listeners.Advice {

    private static final Logger LOG = LoggerFactory.getLogger(PostCommitEvents.class);

    private final Map<LocalTransaction, Deferred> byTransaction = Collections.synchronizedMap(new WeakHashMap<>());

    /** Returns whether this is the first write of a branch. Call it before the commit, which collects the synchronizations. */
    boolean deferInCurrentBranch() {
        LocalTransaction local = LocalTransactions.innermost().orElse(null);
        if (local == null
                || byTransaction.containsKey(local)
                || !TransactionSynchronizationManager.isSynchronizationActive()
                || LocalTransactions.currentBranch().isEmpty()) {
            return false;
        }
        Deferred deferred = new Deferred();
        byTransaction.put(local, deferred);
        TransactionSynchronizationManager.registerSynchronization(deferred);
        return true;
    }

    @Override
    public void onEvent(Object listener, Method method, Object event) {
        Delivery delivery = new Delivery(listener, method, event);
        LocalTransactions.innermost()
                .map(byTransaction::get)
                .ifPresentOrElse(deferred -> deferred.add(delivery), () -> delivery.run(true));
    }

    private record Delivery(Object listener, Method method, Object event) {

        /** As in Hibernate, a listener without a method for a failed commit gets its event in either case. */
        void run(boolean committed) {
            if (committed || !reportFailure()) {
                ReflectionUtils.invokeMethod(method, listener, event);
            }
        }

        private boolean reportFailure() {
            switch (event) {
                case PostInsertEvent insert
                when listener instanceof PostCommitInsertEventListener target ->
                    target.onPostInsertCommitFailed(insert);
                case PostUpdateEvent update
                when listener instanceof PostCommitUpdateEventListener target ->
                    target.onPostUpdateCommitFailed(update);
                case PostDeleteEvent delete
                when listener instanceof PostCommitDeleteEventListener target ->
                    target.onPostDeleteCommitFailed(delete);
                default -> {
                    return false;
                }
            }
            return true;
        }
    }

    /** The starter defers it like any synchronization that reads the status. An abort can arrive before the events. */
    private static final class Deferred implements TransactionSynchronization {

        private final List<Delivery> deliveries = new ArrayList<>();
        private @Nullable Integer outcome;

        synchronized void add(Delivery delivery) {
            deliveries.add(delivery);
            deliver();
        }

        @Override
        public void afterCommit() {
            afterCompletion(STATUS_COMMITTED);
        }

        @Override
        public synchronized void afterCompletion(int status) {
            if (outcome == null && status != STATUS_UNKNOWN) {
                outcome = status;
                deliver();
            }
        }

        private void deliver() {
            if (outcome == null) {
                return;
            }
            List<Delivery> due = List.copyOf(deliveries);
            deliveries.clear();
            for (Delivery delivery : due) {
                try {
                    delivery.run(outcome == STATUS_COMMITTED);
                } catch (RuntimeException e) {
                    LOG.error(
                            "A post-commit listener of Hibernate failed after the outcome, listener={}",
                            delivery.listener().getClass().getName(),
                            e);
                }
            }
        }
    }
}
