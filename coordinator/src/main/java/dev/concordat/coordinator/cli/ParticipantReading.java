package dev.concordat.coordinator.cli;

/**
 * A participant's status, as reported by the coordinators.
 *
 * @param instances instances that have or had a lease
 * @param up instances with a valid lease
 * @param inDoubt the number of its in-doubt branches
 * @param circuit {@code closed}, {@code open} or {@code half-open}
 */
record ParticipantReading(String participant, int instances, int up, int inDoubt, String circuit) {}
