package dev.concordat.participant.internal.branch;

/**
 * Describes a local transaction at the time it ends.
 *
 * @param definition identifies the code that ran: the transactional method, or the call site that began the
 *     transaction. Later successful work with the same definition counts as a retry and replaces rolled-back work
 * @param rollbackTolerated whether the application has declared that the global transaction can commit without this work
 */
public record LocalWork(String definition, boolean rollbackTolerated) {

    /** Unidentified work, which no retry can replace. */
    public static final LocalWork UNKNOWN = new LocalWork("", false);

    /** Whether {@code later} is another attempt at the same work. */
    boolean isRetriedBy(LocalWork later) {
        return !definition.isEmpty() && definition.equals(later.definition);
    }

    /** Returns a description for error messages. */
    String describe() {
        return definition.isEmpty() ? "a local transaction" : "the local transaction of " + definition;
    }
}
