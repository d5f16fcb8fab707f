package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * One entry of the log.
 *
 * @param origin the node that appended it
 * @param incarnation the process incarnation of that node
 * @param sequence the number of the append within that incarnation
 * @param level the feature level at which it is written
 * @param leaderTime the clock of the leader that put it in the log (R4)
 * @param joined entries that the leader stored as part of this one, to be applied after it. They have no joined entries
 *     themselves
 */
public record LogEntry(
        String origin,
        long incarnation,
        long sequence,
        int level,
        LogTime leaderTime,
        List<Command> commands,
        List<LogEntry> joined) {

    public LogEntry {
        commands = List.copyOf(commands);
        joined = List.copyOf(joined);
    }

    public LogEntry(
            String origin, long incarnation, long sequence, int level, LogTime leaderTime, List<Command> commands) {
        this(origin, incarnation, sequence, level, leaderTime, commands, List.of());
    }

    /** Returns this entry and its joined entries, in the order in which they are applied. */
    public List<LogEntry> parts() {
        if (joined.isEmpty()) {
            return List.of(this);
        }
        List<LogEntry> parts = new ArrayList<>();
        parts.add(this);
        parts.addAll(joined);
        return Collections.unmodifiableList(parts);
    }
}
