package dev.concordat.coordinator.dispatch;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Orders the target queues by the time of their next check, in milliseconds since the epoch. Not thread-safe. */
final class WakeOrder {

    private final Map<Target, Wake> wakes = new HashMap<>();
    private final TreeSet<Wake> order = new TreeSet<>();

    private record Wake(long at, Target target) implements Comparable<Wake> {
        private static final Comparator<Wake> ORDER =
                Comparator.comparingLong(Wake::at).thenComparing(Wake::target);

        @Override
        public int compareTo(Wake other) {
            return ORDER.compare(this, other);
        }
    }

    /** Returns the first target that is due, if any. It stays due until it is rescheduled. */
    @Nullable
    Target due(long now) {
        return first() <= now && !order.isEmpty() ? order.first().target() : null;
    }

    /** Returns when the first target is due, or {@link Long#MAX_VALUE} if there is none. */
    long first() {
        return order.isEmpty() ? Long.MAX_VALUE : order.first().at();
    }

    /**
     * Schedules a target.
     *
     * @param at replaces its previous time; {@link Long#MAX_VALUE} means never
     */
    void put(Target target, long at) {
        Wake before = wakes.get(target);
        if (before != null && before.at() == at) {
            return;
        }
        remove(target);
        if (at != Long.MAX_VALUE) {
            Wake wake = new Wake(at, target);
            wakes.put(target, wake);
            order.add(wake);
        }
    }

    void remove(Target target) {
        Wake before = wakes.remove(target);
        if (before != null) {
            order.remove(before);
        }
    }
}
