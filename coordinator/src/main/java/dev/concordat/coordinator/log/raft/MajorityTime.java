package dev.concordat.coordinator.log.raft;

import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;

/**
 * Chooses the time that a majority of the voters' clocks supports (R4). Times are offsets from this process's monotonic clock, in
 * milliseconds, so an unchanged offset means that time passes normally. Deterministic; not thread-safe.
 */
final class MajorityTime {

    /** A larger step of a single node's clock is followed only after {@link #SINGLE_NODE_DELAY_MILLIS}. */
    static final long MAX_STEP_MILLIS = 5_000;

    static final long SINGLE_NODE_DELAY_MILLIS = 7_000;

    private OptionalLong offset = OptionalLong.empty();
    private OptionalLong steppedAt = OptionalLong.empty();

    /**
     * Returns the offset; empty until a majority has been read once.
     *
     * @param readings the offsets of the voters whose clocks were read recently
     * @param now the monotonic clock
     */
    OptionalLong update(Collection<Long> readings, int voters, long now) {
        int quorum = voters / 2 + 1;
        List<Long> sorted = readings.stream().sorted().toList();
        if (sorted.size() >= quorum) {
            long earliest = sorted.get(sorted.size() - quorum);
            long latest = sorted.get(quorum - 1);
            // Log time never moves back, so the first choice is the earliest that a majority supports.
            long next = Math.clamp(offset.orElse(earliest), earliest, latest);
            if (voters > 1 || !isRecentStep(next, now)) {
                offset = OptionalLong.of(next);
            }
        }
        return offset;
    }

    /** A single node has no second opinion, but it can outlast a brief error. */
    private boolean isRecentStep(long next, long now) {
        if (Math.abs(next - offset.orElse(next)) > MAX_STEP_MILLIS) {
            steppedAt = OptionalLong.of(steppedAt.orElse(now));
            if (now - steppedAt.getAsLong() < SINGLE_NODE_DELAY_MILLIS) {
                return true;
            }
        }
        steppedAt = OptionalLong.empty();
        return false;
    }
}
