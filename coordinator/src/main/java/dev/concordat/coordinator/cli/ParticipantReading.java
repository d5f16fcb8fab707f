package dev.concordat.coordinator.cli;

/**
 * What the coordinators say of a participant.
 *
 * @param instances that have a lease or had one
 * @param up those whose lease runs
 * @param inDoubt branches that it owes
 * @param circuit {@code closed}, {@code open} or {@code half-open}
 */
record ParticipantReading(String participant, int instances, int up, int inDoubt, String circuit) {}
