package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Instance;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Selects a target's next address, round robin over its instances. Instances with a lease are preferred, but the others
 * remain a fallback, because an expired lease implies nothing about the database. An address whose call has just failed
 * is skipped for a while, unless it is the only one. A single-instance target has one address, and only while its lease
 * is valid. Not thread-safe.
 */
final class InstanceSelector {

    /** How long an address is skipped after a failure, in milliseconds. */
    static final long SKIP_MILLIS = 5_000;

    private static final int MAX_SKIPPED = 64;

    private final CallTarget callTarget;
    private final SequencedMap<String, Long> skippedUntil = new LinkedHashMap<>();
    private int cursor;

    InstanceSelector(CallTarget callTarget, int start) {
        this.callTarget = callTarget;
        this.cursor = start;
    }

    /**
     * Returns the base address to call, or null if none was ever registered or the target's single instance has no
     * lease.
     */
    @Nullable
    String next(CoordinatorState state, long now) {
        if (callTarget.callback() != null) {
            return callTarget.callback();
        }
        if (callTarget.instance() != null) {
            Instance pinned = state.directory().find(callTarget.participant(), callTarget.instance());
            return pinned != null && pinned.isUp(state.now()) ? pinned.address() : null;
        }
        List<Instance> registered = state.directory().of(callTarget.participant());
        if (registered.isEmpty()) {
            return null;
        }
        skippedUntil.values().removeIf(until -> until <= now);
        List<Instance> up = registered.stream()
                .filter(instance -> instance.isUp(state.now()))
                .toList();
        List<Instance> preferred = up.isEmpty() ? registered : up;
        List<Instance> healthy = preferred.stream()
                .filter(instance -> !skippedUntil.containsKey(instance.address()))
                .toList();
        List<Instance> candidates = healthy.isEmpty() ? preferred : healthy;
        cursor = Math.floorMod(cursor + 1, candidates.size());
        return candidates.get(cursor).address();
    }

    /** Returns the address of one of the target's instances, or null if it has no lease or is skipped. */
    @Nullable
    String addressOf(String instance, CoordinatorState state, long now) {
        Instance found = state.directory().find(callTarget.participant(), instance);
        if (found == null || !found.isUp(state.now())) {
            return null;
        }
        return skippedUntil.getOrDefault(found.address(), now) <= now ? found.address() : null;
    }

    /** Returns the number of addresses to try. */
    int size(CoordinatorState state) {
        return callTarget.callback() != null || callTarget.instance() != null
                ? 1
                : state.directory().of(callTarget.participant()).size();
    }

    void recordFailure(String url, long now) {
        skippedUntil.remove(url);
        skippedUntil.put(url, now + SKIP_MILLIS);
        if (skippedUntil.size() > MAX_SKIPPED) {
            skippedUntil.pollFirstEntry();
        }
    }

    void recordSuccess(String url) {
        skippedUntil.remove(url);
    }
}
