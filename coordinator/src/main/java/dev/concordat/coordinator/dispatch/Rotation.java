package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Instance;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects a target's next address, round robin over its instances. Instances with a lease are preferred, but the others
 * remain a fallback, because an expired lease implies nothing about the database. An address whose call has just failed
 * is skipped for a while, unless it is the only one. A single-instance target has one address, and only while its lease
 * is valid. Not thread-safe.
 */
final class Rotation {

    /** How long an address is skipped after a failure, in milliseconds. */
    static final long PASSED_OVER_MILLIS = 5_000;

    private static final int MAX_REMEMBERED = 64;

    private final Target target;
    private final Map<String, Long> passedOverUntil = new LinkedHashMap<>();
    private int turn;

    Rotation(Target target, int start) {
        this.target = target;
        this.turn = start;
    }

    /**
     * Returns the base address to call, or null if none was ever registered or the target's single instance has no
     * lease.
     */
    @Nullable
    String next(CoordinatorState state, long now) {
        if (target.callback() != null) {
            return target.callback();
        }
        if (target.instance() != null) {
            Instance one = state.directory().find(target.participant(), target.instance());
            return one != null && one.isUp(state.now()) ? one.address() : null;
        }
        List<Instance> known = state.directory().of(target.participant());
        if (known.isEmpty()) {
            return null;
        }
        passedOverUntil.values().removeIf(until -> until <= now);
        List<Instance> up =
                known.stream().filter(instance -> instance.isUp(state.now())).toList();
        List<Instance> preferred = up.isEmpty() ? known : up;
        List<Instance> fresh = preferred.stream()
                .filter(instance -> !passedOverUntil.containsKey(instance.address()))
                .toList();
        List<Instance> candidates = fresh.isEmpty() ? preferred : fresh;
        turn = Math.floorMod(turn + 1, candidates.size());
        return candidates.get(turn).address();
    }

    /** Returns the number of addresses to try. */
    int size(CoordinatorState state) {
        return target.callback() != null || target.instance() != null
                ? 1
                : state.directory().of(target.participant()).size();
    }

    void failed(String url, long now) {
        passedOverUntil.remove(url);
        passedOverUntil.put(url, now + PASSED_OVER_MILLIS);
        if (passedOverUntil.size() > MAX_REMEMBERED) {
            Iterator<String> oldest = passedOverUntil.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
    }

    void worked(String url) {
        passedOverUntil.remove(url);
    }

    void startAfresh() {
        passedOverUntil.clear();
    }
}
