package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.util.List;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.DeleteContext;
import org.hibernate.event.spi.DeleteEvent;
import org.hibernate.event.spi.DeleteEventListener;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PreInsertEvent;
import org.hibernate.event.spi.PreInsertEventListener;
import org.hibernate.event.spi.PreUpdateEvent;
import org.hibernate.event.spi.PreUpdateEventListener;

/**
 * Keeps what Hibernate runs after its own commit from preceding the global outcome. An application can add a listener at any time,
 * so the post-commit listeners are wrapped when a global transaction writes.
 */
final class CommitHooks implements PreInsertEventListener, PreUpdateEventListener, DeleteEventListener {

    private static final long serialVersionUID = 1L;

    private static final List<EventType<?>> POST_COMMIT =
            List.of(EventType.POST_COMMIT_INSERT, EventType.POST_COMMIT_UPDATE, EventType.POST_COMMIT_DELETE);

    private final transient EventListenerRegistry listeners;
    private final transient PostCommitEvents events = new PostCommitEvents();

    private CommitHooks(EventListenerRegistry listeners) {
        this.listeners = listeners;
    }

    static void register(SessionFactoryImplementor factory) {
        EventListenerRegistry listeners = factory.getEventEngine().getListenerRegistry();
        if (Listeners.contains(listeners, EventType.PRE_INSERT, CommitHooks.class)) {
            return;
        }
        CommitHooks hooks = new CommitHooks(listeners);
        listeners.appendListeners(EventType.PRE_INSERT, hooks);
        listeners.appendListeners(EventType.PRE_UPDATE, hooks);
        // A pre-delete listener would make Hibernate load every entity that it deletes.
        listeners.appendListeners(EventType.DELETE, hooks);
        SearchIndexGuard.register(factory);
    }

    @Override
    public boolean onPreInsert(PreInsertEvent event) {
        beforeWrite();
        return false;
    }

    @Override
    public boolean onPreUpdate(PreUpdateEvent event) {
        beforeWrite();
        return false;
    }

    @Override
    public void onDelete(DeleteEvent event) {
        beforeWrite();
    }

    @Override
    public void onDelete(DeleteEvent event, DeleteContext context) {
        beforeWrite();
    }

    private void beforeWrite() {
        if (BranchScope.current().isPresent() && hasPostCommitListeners() && events.deferInCurrentBranch()) {
            wrapPostCommitListeners();
        }
    }

    private boolean hasPostCommitListeners() {
        for (EventType<?> type : POST_COMMIT) {
            if (!listeners.getEventListenerGroup(type).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private synchronized void wrapPostCommitListeners() {
        POST_COMMIT.forEach(type -> Listeners.wrap(listeners, type, listener -> true, events));
    }
}
