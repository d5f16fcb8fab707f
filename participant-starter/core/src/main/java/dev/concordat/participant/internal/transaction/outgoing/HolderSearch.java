package dev.concordat.participant.internal.transaction.outgoing;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits how often a gRPC request is sent while it reaches instances that do not hold its conversation or snapshot. The limit
 * grows with the number of instances that respond, so a channel that is pinned to one fails soon, and a random balancer
 * misses the holder less often than once in a million calls. Not thread-safe.
 */
public final class HolderSearch {

    private static final int SENDS_PER_INSTANCE = 32;

    /** Assumed for a server that does not name its instance. */
    private static final int UNNAMED_INSTANCES = 16;

    private final Set<String> instances = new HashSet<>();
    private int assumed = 1;
    private int misses;

    /** Records a miss, and returns whether to send the request again. */
    public boolean onMiss(@Nullable String instance) {
        if (instance == null) {
            assumed = UNNAMED_INSTANCES;
        } else {
            instances.add(instance);
        }
        return ++misses < SENDS_PER_INSTANCE * Math.max(assumed, instances.size());
    }
}
