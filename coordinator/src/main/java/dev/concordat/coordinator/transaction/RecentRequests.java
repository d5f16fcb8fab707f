package dev.concordat.coordinator.transaction;

import java.util.List;
import java.util.TreeSet;
import org.pcollections.TreePSet;

/**
 * The ids of the latest lock requests, by which a duplicate entry is recognized. Otherwise a duplicate could acquire a
 * lock again after its caller has released it or was refused. An older duplicate can block a lock until it expires,
 * but never takes it from a holder.
 *
 * @param newer fills up to {@link #GENERATION} ids, and then replaces {@code older}
 */
public record RecentRequests(TreePSet<Long> newer, TreePSet<Long> older) {

    /** Changing it needs a new feature level, because replicas must agree. */
    static final int GENERATION = 16_384;

    static final RecentRequests NONE = of(List.of(), List.of());

    public static RecentRequests of(List<Long> newer, List<Long> older) {
        return new RecentRequests(
                TreePSet.fromSortedSet(new TreeSet<>(newer)), TreePSet.fromSortedSet(new TreeSet<>(older)));
    }

    boolean contains(long request) {
        return newer.contains(request) || older.contains(request);
    }

    RecentRequests with(long request) {
        return newer.size() < GENERATION
                ? new RecentRequests(newer.plus(request), older)
                : new RecentRequests(TreePSet.singleton(request), newer);
    }
}
