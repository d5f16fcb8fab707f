package dev.concordat.coordinator.dispatch;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Orders the target queues by the time of their next check, in milliseconds since the epoch. Not thread-safe. */
final class WakeUpSchedule {

    private final Map<CallTarget, WakeUp> byTarget = new HashMap<>();
    private final TreeSet<WakeUp> byTime =
            new TreeSet<>(Comparator.comparingLong(WakeUp::at).thenComparing(WakeUp::target));

    private record WakeUp(long at, CallTarget target) {}

    /** Returns the first target that is due, if any. It stays due until it is rescheduled. */
    @Nullable
    CallTarget due(long now) {
        return nextDueAt() <= now && !byTime.isEmpty() ? byTime.first().target() : null;
    }

    /** Returns when the first target is due, or {@link Long#MAX_VALUE} if there is none. */
    long nextDueAt() {
        return byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().at();
    }

    /**
     * Schedules a target.
     *
     * @param at replaces its previous time; {@link Long#MAX_VALUE} means never
     */
    void put(CallTarget callTarget, long at) {
        WakeUp previous = byTarget.get(callTarget);
        if (previous != null && previous.at() == at) {
            return;
        }
        remove(callTarget);
        if (at != Long.MAX_VALUE) {
            WakeUp wakeUp = new WakeUp(at, callTarget);
            byTarget.put(callTarget, wakeUp);
            byTime.add(wakeUp);
        }
    }

    void remove(CallTarget callTarget) {
        WakeUp previous = byTarget.remove(callTarget);
        if (previous != null) {
            byTime.remove(previous);
        }
    }
}
