package dev.concordat.verification.chaos.crash;

/** The crash points of a transaction whose branches are all the initiator's. */
enum SoleWriterPoint {
    BEFORE_THE_ONE_PHASE_COMMIT(
            "participant.internal.jdbc.postgresql.PostgresBranch", "commitOnePhase", "ENTRY", "$1", ""),
    ONE_PHASE_COMMITTED_AND_NOT_REPORTED(
            "participant.internal.jdbc.postgresql.PostgresBranch", "commitOnePhase", "EXIT", "$1", ""),
    DECIDED_BEFORE_OWN_BRANCHES_COMMIT(
            "participant.internal.recovery.delivery.OrderExecutor", "commitOwn", "ENTRY", "$1", ""),
    OWN_BRANCHES_COMMITTED_BEFORE_THEIR_ORDER(
            "participant.internal.recovery.delivery.OrderExecutor", "commitOwn", "EXIT", "$1", ""),
    COMMIT_RECEIVED_AND_NOT_DECIDED("coordinator.runtime.DelayedDeliveries", "announce", "EXIT", "$1", ""),
    DECIDED_ON_THE_REQUEST_THREAD_BEFORE_THE_RESPONSE(
            "coordinator.log.raft.RatisLog", "appendAndWait", "EXIT", "$1", "DecideCommit["),
    DELAYED_ORDERS_NOT_SENT("coordinator.runtime.DelayedDeliveries", "drain", "ENTRY", "$0", "");

    private final String type;
    private final String method;
    private final String rule;

    SoleWriterPoint(String type, String method, String location, String seen, String part) {
        this.type = type;
        this.method = method;
        this.rule = CrashPoint.rule(
                name(), "CLASS dev.concordat." + type + "\nMETHOD " + method, "AT " + location, seen, part);
    }

    String rule() {
        return rule;
    }

    boolean isInCoordinator() {
        return type.startsWith("coordinator.");
    }

    boolean isOnePhase() {
        return method.equals("commitOnePhase");
    }

    /** Whether the commit is durable at this point. */
    boolean isAfterDecision() {
        return this != BEFORE_THE_ONE_PHASE_COMMIT && this != COMMIT_RECEIVED_AND_NOT_DECIDED;
    }
}
