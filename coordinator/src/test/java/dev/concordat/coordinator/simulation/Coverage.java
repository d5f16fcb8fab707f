package dev.concordat.coordinator.simulation;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts how often each coverage goal and each crash point was reached. */
final class Coverage {

    private final Map<CoverageGoal, Long> goals = new EnumMap<>(CoverageGoal.class);
    private final Map<CrashPoint, Long> crashes = new EnumMap<>(CrashPoint.class);

    private final TreeMap<Long, Long> drains = new TreeMap<>();

    void cover(CoverageGoal goal) {
        goals.merge(goal, 1L, Long::sum);
    }

    void crashed(CrashPoint point) {
        crashes.merge(point, 1L, Long::sum);
    }

    void add(Coverage other) {
        other.goals.forEach((goal, times) -> goals.merge(goal, times, Long::sum));
        other.drains.forEach((millis, times) -> drains.merge(millis, times, Long::sum));
        other.crashes.forEach((point, times) -> crashes.merge(point, times, Long::sum));
    }

    /** Records how long after healing a branch with a known decision received it (L2). */
    void drained(long millis) {
        drains.merge(millis, 1L, Long::sum);
    }

    /** Returns the p99 time, in milliseconds, until branches in doubt received their decision. */
    long drainOfMost() {
        long all = drains.values().stream().mapToLong(Long::longValue).sum();
        long seen = 0;
        for (Map.Entry<Long, Long> drain : drains.entrySet()) {
            seen += drain.getValue();
            if (100 * seen >= 99 * all) {
                return drain.getKey();
            }
        }
        return 0;
    }

    /** Returns the goals and crash points that were never reached. */
    List<String> missing() {
        List<String> missing = new ArrayList<>();
        for (CoverageGoal goal : CoverageGoal.values()) {
            if (!goals.containsKey(goal)) {
                missing.add(goal.name());
            }
        }
        for (CrashPoint point : CrashPoint.values()) {
            if (!crashes.containsKey(point)) {
                missing.add(point.name());
            }
        }
        return missing;
    }

    @Override
    public String toString() {
        return goals + "\n" + crashes + "\nin doubt after healing, in milliseconds: " + drains;
    }
}
