package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.LocalTransactions.LocalTransaction;
import dev.concordat.participant.internal.transaction.context.SentStatements;
import java.util.regex.Pattern;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityEntryExtraState;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** How an entity's row was read, and which of its attributes the current flush writes. It lives in the entity's entry. */
final class LoadedRow implements EntityEntryExtraState {

    private static final Pattern LOCKING_CLAUSE = Pattern.compile(
            "\\b(for\\s+(no\\s+key\\s+)?update|for\\s+share|lock\\s+in\\s+share\\s+mode)"
                    + "(\\s+nowait|\\s+skip\\s+locked)?[\\s;]*$",
            Pattern.CASE_INSENSITIVE);
    private static final int MAX_CLAUSE_LENGTH = 64;

    private final EntityEntry entry;
    private SentStatements.Position loadedAt;
    private @Nullable LocalTransaction loadedIn;
    private LockMode lockMode = LockMode.NONE;
    private int @Nullable [] dirtyAttributes;
    private boolean owned;
    private @Nullable EntityEntryExtraState next;

    private LoadedRow(EntityEntry entry, SentStatements.Position loadedAt) {
        this.entry = entry;
        this.loadedAt = loadedAt;
    }

    /** Called after a load, and after a refresh, which can keep the entry. */
    static void recordLoad(EntityEntry entry, SentStatements.Position position) {
        LoadedRow row = of(entry);
        if (row == null) {
            row = new LoadedRow(entry, position);
            entry.addExtraState(row);
        }
        row.loadedAt = position;
        row.loadedIn = LocalTransactions.innermost().orElse(null);
        row.lockMode = entry.getLockMode();
    }

    static @Nullable LoadedRow of(@Nullable EntityEntry entry) {
        return entry == null ? null : entry.getExtraState(LoadedRow.class);
    }

    Object id() {
        return entry.getId();
    }

    Object[] loadedState() {
        return entry.getLoadedState();
    }

    SentStatements.Position loadedAt() {
        return loadedAt;
    }

    /** Hibernate gives an entity from its second-level cache no lock mode. */
    boolean mayBeFromCache() {
        return lockMode == LockMode.NONE;
    }

    boolean wasReadInCurrentTransaction() {
        return !mayBeFromCache()
                && LocalTransactions.innermost()
                        .filter(local -> local.equals(loadedIn))
                        .isPresent();
    }

    void setDirtyAttributes(int @Nullable [] attributes) {
        dirtyAttributes = attributes;
    }

    int[] dirtyAttributes() {
        return dirtyAttributes == null ? new int[0] : dirtyAttributes;
    }

    /** Records that the row is locked or written. After a write, the loaded state is not what the database has stored. */
    void markOwned() {
        owned = true;
    }

    /** Whether the current flush writes the row, and another transaction may have changed it since it was read. */
    boolean needsCheck() {
        return !owned && dirtyAttributes != null && entry.getLoadedState() != null && !wasReadWithLock();
    }

    /** Hibernate does not know the lock of a native query. A cached entity may follow such a query without coming from it. */
    private boolean wasReadWithLock() {
        if (lockMode.greaterThan(LockMode.READ)) {
            return true;
        }
        String sql = loadedAt.sql();
        EntityPersister persister = entry.getPersister();
        return sql != null
                && !(persister.canReadFromCache() && mayBeFromCache())
                && sql.contains(persister.getIdentifierTableDetails().getTableName())
                && LOCKING_CLAUSE
                        .matcher(sql)
                        .region(Math.max(0, sql.length() - MAX_CLAUSE_LENGTH), sql.length())
                        .find();
    }

    @Override
    public void addExtraState(EntityEntryExtraState state) {
        if (next == null) {
            next = state;
        } else {
            next.addExtraState(state);
        }
    }

    @Override
    public <T extends EntityEntryExtraState> @Nullable T getExtraState(Class<T> type) {
        if (next == null) {
            return null;
        }
        return type.isInstance(next) ? type.cast(next) : next.getExtraState(type);
    }
}
