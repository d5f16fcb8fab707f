package dev.concordat.coordinator.transaction;

import org.jspecify.annotations.Nullable;

/**
 * The status of delivering a decision to one branch.
 *
 * @param attempts the number of attempts that have ended, successfully or not
 * @param lastError the most recent error, kept until the branch acknowledges
 * @param nextAttemptAt when the leader plans to retry
 * @param acknowledgedAt when the branch acknowledged
 */
public record DeliveryRecord(
        int attempts,
        @Nullable String lastError,
        @Nullable LogTime nextAttemptAt,
        @Nullable LogTime acknowledgedAt) {

    /** Maximum length of a stored error text, in characters. */
    public static final int MAX_ERROR_LENGTH = 300;

    static final DeliveryRecord NONE = new DeliveryRecord(0, null, null, null);

    DeliveryRecord acknowledged(LogTime at) {
        return new DeliveryRecord(incrementedAttempts(), null, null, at);
    }

    DeliveryRecord failed(String error, LogTime next) {
        return new DeliveryRecord(incrementedAttempts(), truncate(error), next, null);
    }

    DeliveryRecord hazard(@Nullable String detail) {
        return new DeliveryRecord(
                incrementedAttempts(),
                truncate(detail == null ? "the participant reports a hazard" : detail),
                null,
                null);
    }

    DeliveryRecord dueNow() {
        return new DeliveryRecord(attempts, lastError, null, acknowledgedAt);
    }

    private int incrementedAttempts() {
        return attempts == Integer.MAX_VALUE ? attempts : attempts + 1;
    }

    static String truncate(String text) {
        if (text.length() <= MAX_ERROR_LENGTH) {
            return text;
        }
        // Half a surrogate pair would not survive a snapshot, so a restored replica would differ.
        boolean splitsSurrogatePair = Character.isHighSurrogate(text.charAt(MAX_ERROR_LENGTH - 1));
        return text.substring(0, splitsSurrogatePair ? MAX_ERROR_LENGTH - 1 : MAX_ERROR_LENGTH);
    }
}
