package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.LogEntry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which of this node's appends reached its own log while it was the leader. Ratis reports "not leader" both for
 * rejected calls and for entries that were in its log when it lost leadership. Only this class distinguishes the two.
 */
final class LocalAppends {

    private final String node;
    private final long incarnation;
    /** Whether each append may be in the log, by sequence number. Contains only appends with a waiting caller. */
    private final Map<Long, Boolean> inLog = new ConcurrentHashMap<>();

    LocalAppends(String node, long incarnation) {
        this.node = node;
        this.incarnation = incarnation;
    }

    void register(long sequence) {
        inLog.put(sequence, false);
    }

    void markAppended(LogEntry entry) {
        if (isLocal(entry)) {
            inLog.replace(entry.sequence(), true);
        }
    }

    boolean isLocal(LogEntry entry) {
        return entry.incarnation() == incarnation && entry.origin().equals(node);
    }

    boolean reachedLog(long sequence) {
        return inLog.getOrDefault(sequence, false);
    }

    void unregister(long sequence) {
        inLog.remove(sequence);
    }
}
