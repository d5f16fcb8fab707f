package dev.concordat.coordinator.cut;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tracks the cuts that have readers, and releases each when its last reader has finished or timed out. Not thread-safe. */
final class OpenCuts {

    /** Each open cut delays vacuum, and may occupy a connection to each database. */
    static final int MAX_PER_PARTICIPANT = 16;

    private final Map<String, OpenCut> cuts = new LinkedHashMap<>();

    private record OpenCut(List<String> participants, Map<String, Long> deadlines, Runnable release) {}

    /** Adds a cut, and takes over the map of its readers' deadlines. */
    void add(String id, List<String> participants, Map<String, Long> deadlines, Runnable release) {
        cuts.put(id, new OpenCut(participants, deadlines, release));
    }

    void removeReader(String reader) {
        cuts.values().forEach(cut -> cut.deadlines().remove(reader));
    }

    void releaseUnused(long now) {
        for (Iterator<OpenCut> all = cuts.values().iterator(); all.hasNext(); ) {
            OpenCut cut = all.next();
            cut.deadlines().values().removeIf(deadline -> deadline <= now);
            if (cut.deadlines().isEmpty()) {
                all.remove();
                cut.release().run();
            }
        }
    }

    /** Returns the scope, or a failure if one of its participants has reached the limit. */
    CutCheck.Result checkLimit(CutScope scope) {
        for (String participant : scope.participants()) {
            if (cuts.values().stream()
                            .filter(cut -> cut.participants().contains(participant))
                            .count()
                    >= MAX_PER_PARTICIPANT) {
                return CutFailure.retryable("Participant '" + participant + "' has reached the limit of "
                        + MAX_PER_PARTICIPANT + " open snapshots: try again when other readers have finished.");
            }
        }
        return scope;
    }

    boolean contains(String id) {
        return cuts.containsKey(id);
    }

    int size() {
        return cuts.size();
    }
}
