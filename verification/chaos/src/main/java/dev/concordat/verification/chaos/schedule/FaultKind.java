package dev.concordat.verification.chaos.schedule;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * The kinds of fault, each with its relative weight in random schedules. A kind with weight 0 occurs only in scenarios.
 */
public enum FaultKind {
    KILL(10),
    PAUSE(8),
    RESTARTS(3),
    PARTITION(8),
    ONE_WAY(6),
    FLAPPING(4),
    RING(3),
    MUTE_LEADER(4),
    REJECT(3),
    RESET(4),
    LOSS(4),
    DELAY(5),
    CLOCK(6),
    DISK_FULL(3),
    DISK_SLOW(4),
    DISK_FAIL(3),
    DISK_FROZEN(3),
    POWER_CUT(4),
    REPLACE(0);

    private final int weight;

    FaultKind(int weight) {
        this.weight = weight;
    }

    int weight() {
        return weight;
    }

    /** Returns the name as written in {@code chaos.faults}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Parses a comma-separated list of names. An empty list selects all kinds.
     *
     * @throws IllegalArgumentException if a name is unknown; the message lists the valid ones
     */
    public static Set<FaultKind> parse(String list) {
        Set<FaultKind> found = new TreeSet<>();
        for (String word : list.strip().split("\\s*,\\s*", -1)) {
            if (!word.isEmpty()) {
                found.add(named(word));
            }
        }
        return found.isEmpty() ? new TreeSet<>(List.of(values())) : found;
    }

    private static FaultKind named(String word) {
        return Arrays.stream(values())
                .filter(kind -> kind.toString().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "chaos.faults: there is no '" + word + "'; choose from " + List.of(values())));
    }
}
