package dev.concordat.participant.internal.client;

import java.util.Set;

/**
 * What the coordinators have outstanding for a participant.
 *
 * @param branches that are prepared or still have to confirm an outcome
 * @param instances names of the instances that are up
 */
public record Backlog(int branches, Set<String> instances) {}
