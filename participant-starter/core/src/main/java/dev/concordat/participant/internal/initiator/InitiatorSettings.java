package dev.concordat.participant.internal.initiator;

import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import java.time.Duration;

/**
 * How global transactions are begun and ended.
 *
 * @param participant name of this service
 * @param timeout where nothing else is said
 * @param decisionBudget longest time to get the decision out of the coordinators
 * @param abortBudget longest time to tell the coordinators of an abort; participants find out by themselves otherwise
 * @param awaitCompletion longest wait after a decision to commit until all databases show it; zero for none
 * @param prepare when participants prepare, where nothing else is said
 */
public record InitiatorSettings(
        ParticipantName participant,
        Duration timeout,
        Duration decisionBudget,
        Duration abortBudget,
        Duration awaitCompletion,
        PrepareMode prepare) {}
