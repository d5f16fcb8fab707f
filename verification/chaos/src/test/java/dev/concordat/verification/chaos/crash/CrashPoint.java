package dev.concordat.verification.chaos.crash;

import static dev.concordat.verification.chaos.crash.CrashPoint.Victim.BANK_A;
import static dev.concordat.verification.chaos.crash.CrashPoint.Victim.BANK_B;
import static dev.concordat.verification.chaos.crash.CrashPoint.Victim.FOLLOWER;
import static dev.concordat.verification.chaos.crash.CrashPoint.Victim.LEADER;
import static dev.concordat.verification.chaos.crash.CrashPoint.Victim.TRANSFER_SERVICE;
import static dev.concordat.verification.chaos.crash.CrashPoint.Workload.ABORTED;
import static dev.concordat.verification.chaos.crash.CrashPoint.Workload.BEGUN;
import static dev.concordat.verification.chaos.crash.CrashPoint.Workload.CARRIED;
import static dev.concordat.verification.chaos.crash.CrashPoint.Workload.PREPARED_AND_ABORTED;
import static dev.concordat.verification.chaos.crash.CrashPoint.Workload.SNAPSHOT;
import static dev.concordat.verification.chaos.crash.CrashPoint.Workload.TRANSFER;
import static dev.concordat.verification.chaos.crash.CrashPoint.Workload.VOTING;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** The named code locations at which failures are injected. A name's prefix is its row in the fault matrix. */
enum CrashPoint {
    C1_BEFORE_BEGIN_IS_APPENDED(LEADER, BEGUN, Locations.GROUP, "AT ENTRY", "$1", "Begin["),
    C2_BEGIN_APPENDED_ON_THE_LEADER_ALONE(LEADER, BEGUN, Locations.LOG, "AT EXIT", Locations.APPENDED, "Begin["),
    C3_BEGIN_APPLIED_BEFORE_THE_REPLY(LEADER, BEGUN, Locations.APPLY, "AT EXIT", "$2", "Begin["),
    C3_BEFORE_ANY_PREPARE_IS_SENT(LEADER, VOTING, Locations.ROUND, "AT ENTRY", "$1", ""),
    C4_SOME_VOTES_RECEIVED(LEADER, VOTING, Locations.POST, "AT EXIT", "$1", "verb=PREPARE"),
    C5_VOTING_ROUND_ENDED(LEADER, VOTING, Locations.ROUND, "AT EXIT", "$1", ""),
    C5_ALL_VOTES_BEFORE_THE_DECISION_IS_APPENDED(LEADER, VOTING, Locations.GROUP, "AT ENTRY", "$1", "DecideCommit["),
    C6_DECISION_APPENDED_ON_THE_LEADER_ALONE(
            LEADER, CARRIED, Locations.LOG, "AT EXIT", Locations.APPENDED, "DecideCommit["),
    C7_DECISION_APPLIED_BEFORE_THE_REPLY(LEADER, CARRIED, Locations.APPLY, "AT EXIT", "$2", "DecideCommit["),
    C8_BEFORE_PHASE_TWO_IS_SENT(LEADER, CARRIED, Locations.POST, "AT ENTRY", "$1", "verb=COMMIT"),
    C8_ORDER_GIVEN_TO_A_POLL(LEADER, CARRIED, Locations.POLL, "AT EXIT", "$!", "action=commit"),
    C9_POLL_RESULTS_RECEIVED(LEADER, CARRIED, Locations.POLL, "AT ENTRY", "$1", "result=done"),
    C9_ACKNOWLEDGEMENT_RECEIVED(LEADER, CARRIED, Locations.POST, "AT EXIT", "$1", "verb=COMMIT"),
    C10_BEFORE_AN_ACKNOWLEDGEMENT_IS_APPENDED(LEADER, CARRIED, Locations.GROUP, "AT ENTRY", "$1", "Acknowledge["),
    C10_ACKNOWLEDGEMENT_APPLIED(LEADER, CARRIED, Locations.APPLY, "AT EXIT", "$2", "Acknowledge["),
    C10_ABORT_ACKNOWLEDGED(LEADER, ABORTED, Locations.POST, "AT EXIT", "$1", "verb=ABORT"),
    C11_SNAPSHOT_WRITTEN_WITHOUT_ITS_DIGEST(
            LEADER, SNAPSHOT, Locations.SNAPSHOT_FILE, "AT INVOKE computeAndSaveMd5ForFile", "$1", ""),
    C11_SNAPSHOT_WRITTEN_AND_UNKNOWN(LEADER, SNAPSHOT, Locations.PUBLISH, "AT ENTRY", "$1", ""),
    C11_SNAPSHOT_KNOWN_BEFORE_THE_PURGE(LEADER, SNAPSHOT, Locations.PURGE, "AT ENTRY", "$1", ""),
    C12_WHILE_THE_DECISION_IS_APPLIED(LEADER, CARRIED, Locations.APPLY, "AT ENTRY", "$2", "DecideCommit["),
    F1_BEFORE_THE_FOLLOWER_APPENDS(
            FOLLOWER, CARRIED, Locations.FOLLOWER_APPEND, "AT ENTRY", "$2", "stateMachineLogEntry"),
    F1_FLUSHED_BEFORE_THE_FOLLOWER_RESPONDS(
            FOLLOWER, CARRIED, Locations.FOLLOWER_RESPONSE, "AT EXIT", "$2", "stateMachineLogEntry"),

    P1_CALL_RECEIVED(BANK_B, CARRIED, Locations.RECEIVE, "AT EXIT", "$1", ""),
    P1_BEFORE_THE_WORK(BANK_B, CARRIED, Locations.OPEN, "AT EXIT", "$1", ""),
    P1_SECOND_CALL_HAS_WRITTEN(BANK_B, CARRIED, Locations.WRITE, "AT EXIT", "$1", "branch=3"),
    P2_WORKED_AND_NOT_PREPARED(BANK_B, CARRIED, Locations.PREPARE, "AT ENTRY", "$1", ""),
    P4_PREPARED_AND_NOT_VOTED(BANK_B, CARRIED, Locations.PREPARE, "AT EXIT", "$1", ""),
    P4_VOTE_REQUESTED(BANK_B, VOTING, Locations.VOTE, "AT ENTRY", "$1", ""),
    P5_ORDER_POLLED_AND_NOT_EXECUTED(BANK_B, CARRIED, Locations.EXECUTE, "AT ENTRY", "$1", "action=commit"),
    P5_COMMIT_RECEIVED(BANK_B, CARRIED, Locations.COMMIT, "AT ENTRY", "$1", ""),
    P6_COMMITTED_AND_NOT_ACKNOWLEDGED(BANK_B, CARRIED, Locations.COMMIT, "AT EXIT", "$1", ""),
    P6_ORDER_EXECUTED_AND_NOT_REPORTED(BANK_B, CARRIED, Locations.EXECUTE, "AT EXIT", "$1", "action=commit"),
    P7_ABORT_OF_A_HELD_BRANCH_RECEIVED(BANK_B, ABORTED, Locations.ABORT, "AT ENTRY", "$1", ""),
    P7_ABORT_RECEIVED(BANK_B, PREPARED_AND_ABORTED, Locations.ROLL_BACK, "AT ENTRY", "$1", ""),
    P7_ROLLED_BACK_WITHOUT_A_TOMBSTONE(BANK_B, PREPARED_AND_ABORTED, Locations.TOMBSTONE, "AT ENTRY", "$1", ""),
    P7_ABORTED_AND_NOT_ACKNOWLEDGED(BANK_B, ABORTED, Locations.TOMBSTONE, "AT EXIT", "$1", ""),

    P2_XA_WORKED_AND_NOT_PREPARED(BANK_A, CARRIED, Locations.XA_PREPARE, "AT ENTRY", "$1", ""),
    P4_XA_PREPARED_AND_NOT_VOTED(BANK_A, CARRIED, Locations.XA_PREPARE, "AT EXIT", "$1", ""),
    P5_XA_COMMIT_RECEIVED(BANK_A, CARRIED, Locations.XA_COMMIT, "AT ENTRY", "$1", ""),
    P6_XA_COMMITTED_AND_NOT_ACKNOWLEDGED(BANK_A, CARRIED, Locations.XA_COMMIT, "AT EXIT", "$1", ""),
    P7_XA_ROLLED_BACK_WITHOUT_A_TOMBSTONE(BANK_A, PREPARED_AND_ABORTED, Locations.TOMBSTONE, "AT ENTRY", "$1", ""),

    I1_BEGUN(TRANSFER_SERVICE, TRANSFER, Locations.INITIATE, "AT EXIT", "$1", ""),
    I1_SOME_WORK_IS_DONE(TRANSFER_SERVICE, TRANSFER, Locations.POST_ENTRY, "AT EXIT", "$1", ""),
    I1_BEFORE_THE_COMMIT_IS_SENT(TRANSFER_SERVICE, TRANSFER, Locations.REQUEST_COMMIT, "AT ENTRY", "$1", ""),
    I1_COMMITTED_AND_NOT_REPORTED(TRANSFER_SERVICE, TRANSFER, Locations.REQUEST_COMMIT, "AT EXIT", "$1", "");

    private final Victim victim;
    private final Workload workload;
    private final String place;
    private final String location;
    private final String expression;
    private final String expectedText;

    CrashPoint(
            Victim victim, Workload workload, String place, String location, String expression, String expectedText) {
        this.victim = victim;
        this.workload = workload;
        this.place = place;
        this.location = location;
        this.expression = expression;
        this.expectedText = expectedText;
    }

    /** The process that reaches the point. */
    enum Victim {
        LEADER,
        FOLLOWER,
        BANK_A,
        BANK_B,
        TRANSFER_SERVICE
    }

    /** The workload that makes a thread reach the point. */
    enum Workload {
        /** Writes at both banks and commits with the branch list. */
        CARRIED,
        /** Commits with a voting round: {@link #CARRIED} in a conversation, and {@link #BEGUN} with early prepare. */
        VOTING,
        /** Begins, writes, enlists without votes and commits, which forces a voting round. */
        BEGUN,
        /** Writes at both banks and aborts. */
        ABORTED,
        /** Aborts after the victim has prepared. A conversation does so because its receipts do not match. */
        PREPARED_AND_ABORTED,
        /** Calls the transfer service. */
        TRANSFER,
        /** Writes and commits, then requests a snapshot. */
        SNAPSHOT
    }

    Victim victim() {
        return victim;
    }

    Workload workload() {
        return workload;
    }

    /** The points that are tested with a kill unless {@code crash.ways} is set. */
    static final Set<CrashPoint> SHORT_RUN = EnumSet.of(
            C6_DECISION_APPENDED_ON_THE_LEADER_ALONE,
            P4_PREPARED_AND_NOT_VOTED,
            P5_XA_COMMIT_RECEIVED,
            I1_BEFORE_THE_COMMIT_IS_SENT);

    /**
     * The points that are also tested with early prepare, where they are on another path: a call prepares, any instance can vote,
     * and a commit needs no voting round.
     */
    static final Set<CrashPoint> WITH_EARLY_PREPARE = EnumSet.of(
            C4_SOME_VOTES_RECEIVED,
            C6_DECISION_APPENDED_ON_THE_LEADER_ALONE,
            C7_DECISION_APPLIED_BEFORE_THE_REPLY,
            P2_WORKED_AND_NOT_PREPARED,
            P4_PREPARED_AND_NOT_VOTED,
            P4_VOTE_REQUESTED,
            P4_XA_PREPARED_AND_NOT_VOTED,
            P7_ABORT_RECEIVED);

    /** Whether the point's database runs on this platform. */
    boolean isAvailable() {
        return victim != BANK_A || CrashFixture.HAS_MARIADB;
    }

    /** Whether the appended entry must stay on the leader, without reaching any follower. */
    boolean isAlone() {
        return location.equals("AT EXIT") && place.equals(Locations.LOG);
    }

    /** Returns whether the transaction must commit, or empty if either outcome is valid. */
    Optional<Boolean> expected(FailureMode failureMode) {
        if (workload == ABORTED || workload == PREPARED_AND_ABORTED) {
            return Optional.of(false);
        }
        return switch (this) {
            case C7_DECISION_APPLIED_BEFORE_THE_REPLY,
                    C8_BEFORE_PHASE_TWO_IS_SENT,
                    C8_ORDER_GIVEN_TO_A_POLL,
                    C9_POLL_RESULTS_RECEIVED,
                    P5_ORDER_POLLED_AND_NOT_EXECUTED,
                    P6_ORDER_EXECUTED_AND_NOT_REPORTED,
                    C9_ACKNOWLEDGEMENT_RECEIVED,
                    C10_BEFORE_AN_ACKNOWLEDGEMENT_IS_APPENDED,
                    C10_ACKNOWLEDGEMENT_APPLIED,
                    C11_SNAPSHOT_WRITTEN_WITHOUT_ITS_DIGEST,
                    C11_SNAPSHOT_WRITTEN_AND_UNKNOWN,
                    C11_SNAPSHOT_KNOWN_BEFORE_THE_PURGE,
                    C12_WHILE_THE_DECISION_IS_APPLIED,
                    F1_BEFORE_THE_FOLLOWER_APPENDS,
                    F1_FLUSHED_BEFORE_THE_FOLLOWER_RESPONDS,
                    P5_COMMIT_RECEIVED,
                    P6_COMMITTED_AND_NOT_ACKNOWLEDGED,
                    P5_XA_COMMIT_RECEIVED,
                    P6_XA_COMMITTED_AND_NOT_ACKNOWLEDGED,
                    I1_COMMITTED_AND_NOT_REPORTED -> Optional.of(true);
            case P1_CALL_RECEIVED,
                    P1_BEFORE_THE_WORK,
                    P1_SECOND_CALL_HAS_WRITTEN,
                    P2_WORKED_AND_NOT_PREPARED,
                    P4_PREPARED_AND_NOT_VOTED,
                    P2_XA_WORKED_AND_NOT_PREPARED,
                    P4_XA_PREPARED_AND_NOT_VOTED ->
                failureMode == FailureMode.PAUSE ? Optional.empty() : Optional.of(false);
            default -> Optional.empty();
        };
    }

    /** Returns the Byteman rule for this point. */
    String rule() {
        return rule(name(), place, location, expression, expectedText);
    }

    static String rule(String name, String place, String location, String expression, String expectedText) {
        return """
                RULE %s
                %s
                HELPER dev.concordat.verification.chaos.crash.agent.CrashPointHelper
                %s
                IF reached("%s", %s, "%s")
                DO throw new java.lang.IllegalStateException("crash point %s")
                ENDRULE
                """.formatted(name, place, location, name, expression, expectedText, name);
    }

    /** The classes and methods of the points, in Byteman syntax. */
    private static final class Locations {
        static final String COORDINATOR = "CLASS dev.concordat.coordinator.";
        static final String PARTICIPANT = "CLASS dev.concordat.participant.";
        static final String GROUP = COORDINATOR + "runtime.GroupCommit\nMETHOD append(java.util.List, boolean)";
        static final String LOG = "CLASS org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog\n"
                + "METHOD appendEntryImpl\nBIND carried:Object = $2 == null ? null : $2.getStateMachineContext()";
        static final String APPENDED = "carried";
        static final String APPLY = COORDINATOR + "log.Replica\nMETHOD apply";
        static final String ROUND = COORDINATOR + "dispatch.PrepareRound\nMETHOD requestVotes";
        static final String POST = COORDINATOR + "dispatch.poll.RoutingGateway\nMETHOD post";
        static final String POLL = COORDINATOR + "dispatch.poll.Channels\nMETHOD poll";
        static final String EXECUTE = PARTICIPANT + "internal.recovery.delivery.OrderExecutor\nMETHOD execute";
        static final String SNAPSHOT_FILE = COORDINATOR + "log.raft.SnapshotFiles\nMETHOD write";
        static final String PUBLISH = COORDINATOR + "log.raft.SnapshotFiles\nMETHOD publish";
        static final String PURGE =
                "CLASS org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog\nMETHOD purgeImpl";
        static final String FOLLOWER_APPEND = COORDINATOR + "log.raft.DurableAppends\nMETHOD append";
        static final String FOLLOWER_RESPONSE = COORDINATOR + "log.raft.DurableAppends\nMETHOD requireDurable";
        static final String OPEN = PARTICIPANT + "internal.jdbc.branch.BranchTransaction\nMETHOD assignId";
        static final String PREPARE = PARTICIPANT + "internal.jdbc.postgresql.PostgresBranch\nMETHOD prepare";
        static final String VOTE = PARTICIPANT + "internal.jdbc.database.JdbcResource\nMETHOD vote";
        static final String COMMIT = PARTICIPANT + "internal.jdbc.postgresql.PreparedTransactions\nMETHOD commit";
        static final String ROLL_BACK = PARTICIPANT + "internal.jdbc.postgresql.PreparedTransactions\nMETHOD rollBack";
        static final String TOMBSTONE = PARTICIPANT + "internal.jdbc.fence.JdbcFenceJournal\nMETHOD writeTombstone";
        static final String RECEIVE = PARTICIPANT + "internal.transaction.incoming.IncomingCalls\nMETHOD open";
        static final String WRITE = "CLASS dev.concordat.sample.bank.Accounts\nMETHOD postEntry";
        static final String ABORT = PARTICIPANT + "internal.jdbc.database.JdbcResource\nMETHOD rollback";
        static final String XA_PREPARE = PARTICIPANT + "internal.jdbc.mysql.XaBranch\nMETHOD prepare";
        static final String XA_COMMIT = PARTICIPANT + "internal.jdbc.mysql.MySqlBranchStore\nMETHOD commit";
        static final String INITIATE = PARTICIPANT + "internal.transaction.initiator.Initiator\nMETHOD begin";
        static final String REQUEST_COMMIT =
                PARTICIPANT + "internal.coordinator.client.CoordinatorClient\nMETHOD commit";
        static final String POST_ENTRY = "CLASS dev.concordat.sample.transfer.BankGateway\nMETHOD postEntry";

        private Locations() {}
    }
}
