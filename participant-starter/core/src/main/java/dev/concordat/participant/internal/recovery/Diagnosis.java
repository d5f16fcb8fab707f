package dev.concordat.participant.internal.recovery;

/**
 * A problem that prevents the database from preparing transactions.
 *
 * @param problem description of the problem
 * @param remedy how to fix it
 */
public record Diagnosis(String problem, String remedy) {}
