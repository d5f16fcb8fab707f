package dev.concordat.verification.chaos.crash;

import static dev.concordat.verification.chaos.crash.CrashPoint.Victim.BANK_B;
import static dev.concordat.verification.chaos.crash.CrashPoint.Victim.LEADER;

/**
 * The crash points of conversations whose commits share a request. A thread reaches one only with an order or a response that names
 * several transactions. A name's prefix is its row in the fault matrix.
 */
enum BatchPoint {
    C4_SHARED_ORDER_SENT_AND_NOTHING_DECIDED(
            LEADER, "coordinator.dispatch.poll.RoutingGateway", "post", "EXIT", "$1", "verb=PREPARE"),
    C7_BATCH_DECIDED_BEFORE_THE_RESPONSE(
            LEADER, "coordinator.rest.CommitsController", "commits", "EXIT", "$!", "status=200"),
    P2_SHARED_ORDER_POLLED_AND_NOT_EXECUTED(
            BANK_B, "participant.internal.recovery.delivery.OrderExecutor", "execute", "ENTRY", "$1", "action=prepare"),
    P4_SHARED_ORDER_EXECUTED_AND_NOT_REPORTED(
            BANK_B, "participant.internal.recovery.delivery.OrderExecutor", "execute", "EXIT", "$1", "action=prepare");

    private final CrashPoint.Victim victim;
    private final String rule;

    BatchPoint(CrashPoint.Victim victim, String type, String method, String location, String seen, String part) {
        this.victim = victim;
        this.rule = CrashPoint.rule(
                        name(), "CLASS dev.concordat." + type + "\nMETHOD " + method, "AT " + location, seen, part)
                .replace("IF reached(", "IF isBatch(" + seen + ") AND reached(");
    }

    CrashPoint.Victim victim() {
        return victim;
    }

    String rule() {
        return rule;
    }
}
