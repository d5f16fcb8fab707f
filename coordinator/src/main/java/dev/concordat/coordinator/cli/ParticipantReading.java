package dev.concordat.coordinator.cli;

/**
 * A participant's status, as reported by the coordinators.
 *
 * @param up instances with a valid lease
 * @param circuit {@code closed}, {@code open} or {@code half-open}
 */
record ParticipantReading(String participant, int up, String circuit) {}
