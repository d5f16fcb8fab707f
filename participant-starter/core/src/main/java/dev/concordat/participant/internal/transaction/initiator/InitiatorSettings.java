package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.protocol.ParticipantName;
import java.time.Duration;

/**
 * Settings for beginning and completing global transactions.
 *
 * @param participant the name of this service
 * @param timeout the default transaction timeout
 * @param decisionBudget the longest wait for the coordinators' decision
 * @param abortBudget the longest time spent sending an abort; if that fails, participants learn the outcome by inquiry
 * @param awaitCompletion the longest wait after a decision to commit until all databases show the commit; zero for none
 */
public record InitiatorSettings(
        ParticipantName participant,
        Duration timeout,
        Duration decisionBudget,
        Duration abortBudget,
        Duration awaitCompletion) {}
