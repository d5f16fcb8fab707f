package dev.concordat.coordinator.transaction;

/**
 * Creation times of ids that count as forgotten although they are not before the horizon, because log time was
 * {@linkplain RewindRules rewound}.
 *
 * @param until exclusive
 */
public record ClosedPeriod(LogTime from, LogTime until) {

    boolean contains(LogTime created) {
        return !created.isBefore(from) && created.isBefore(until);
    }
}
