package dev.concordat.participant.internal.transaction.context;

import org.jspecify.annotations.Nullable;

/** Records what a scope has sent in its branches, which shows how an entity was read and what was written since. Thread-safe. */
public final class SentStatements {

    /**
     * The state after one statement.
     *
     * @param sql its text, if it is known and was sent by the thread that requests the position
     * @param inserts how many of the scope's statements have only added rows
     * @param changes how many may have changed rows
     */
    public record Position(@Nullable String sql, int inserts, int changes) {}

    private @Nullable String lastSql;
    private long lastThread;
    private int inserts;
    private int changes;

    /** Called on the statement's thread, after it has succeeded. */
    public synchronized void record(@Nullable String sql, boolean written, boolean onlyInserts) {
        lastSql = sql;
        lastThread = Thread.currentThread().threadId();
        if (onlyInserts) {
            inserts++;
        } else if (written) {
            changes++;
        }
    }

    public synchronized Position position() {
        return new Position(lastThread == Thread.currentThread().threadId() ? lastSql : null, inserts, changes);
    }
}
