package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.DatabaseRef;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.HeartbeatTerms;
import dev.concordat.protocol.internal.Origin;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An input to the state machine. Every command is idempotent, because the log may contain an entry twice. */
public sealed interface Command {

    /** A command about one transaction. */
    sealed interface OfTransaction extends Command {
        TransactionId id();
    }

    /** An operator action, which is recorded in addition to taking effect. */
    sealed interface OfOperator {}

    /**
     * Begins a transaction with a deadline in log time.
     *
     * @param owner the calling principal, which then owns the transaction. Here and in the commands below, null means
     *     the coordinator itself and {@link Header#ANONYMOUS} an anonymous caller
     * @param saga whether to begin a saga. The proposer limits its timeout, which may exceed {@code max-lifetime}
     * @param ticketHash the SHA-256 of the ticket with which calls may join, or null if there is none
     * @param origin here and below, where the transaction began, or null if that is unknown. Its name is used if there is no other
     * @param heartbeat the terms of a saga's first turn, or null if it sends no heartbeats
     * @param label the business key, which takes precedence over that of the origin
     */
    record Begin(
            TransactionId id,
            @Nullable String name,
            Duration timeout,
            @Nullable String owner,
            boolean saga,
            @Nullable String ticketHash,
            @Nullable Origin origin,
            @Nullable HeartbeatTerms heartbeat,
            @Nullable String label)
            implements OfTransaction {

        public Begin(
                TransactionId id,
                @Nullable String name,
                Duration timeout,
                @Nullable String owner,
                boolean saga,
                @Nullable String ticketHash,
                @Nullable Origin origin,
                @Nullable HeartbeatTerms heartbeat) {
            this(id, name, timeout, owner, saga, ticketHash, origin, heartbeat, null);
        }

        public Begin(
                TransactionId id,
                @Nullable String name,
                Duration timeout,
                @Nullable String owner,
                boolean saga,
                @Nullable String ticketHash,
                @Nullable Origin origin) {
            this(id, name, timeout, owner, saga, ticketHash, origin, null);
        }

        public Begin(
                TransactionId id,
                @Nullable String name,
                Duration timeout,
                @Nullable String owner,
                boolean saga,
                @Nullable String ticketHash) {
            this(id, name, timeout, owner, saga, ticketHash, null, null);
        }

        public Begin(TransactionId id, @Nullable String name, Duration timeout, @Nullable String owner, boolean saga) {
            this(id, name, timeout, owner, saga, null);
        }

        public Begin(TransactionId id, @Nullable String name, Duration timeout, @Nullable String owner) {
            this(id, name, timeout, owner, false);
        }

        public Begin withOrigin(@Nullable Origin newOrigin) {
            return new Begin(id, name, timeout, owner, saga, ticketHash, newOrigin, heartbeat, label);
        }

        public Begin withLabel(@Nullable String newLabel) {
            return new Begin(id, name, timeout, owner, saga, ticketHash, origin, heartbeat, newLabel);
        }
    }

    /** Adds a branch, or adds a vote to a branch. */
    record Enlist(
            TransactionId id, BranchSpec branch, @Nullable String owner) implements OfTransaction {}

    /**
     * Counts a successful call of a plain REST caller and adds its branches, or aborts for a veto. The proposer has checked the
     * ticket, which cannot change.
     *
     * @param call the id of this execution, by which a duplicate of the command is recognized
     * @param participant the service that received the call
     * @param receipts the call's sums for the held branches
     * @param veto why the transaction must abort, or null
     */
    record ReportCall(
            TransactionId id,
            BranchId call,
            ParticipantName participant,
            List<BranchSpec> branches,
            SortedMap<BranchId, Long> receipts,
            @Nullable String veto)
            implements OfTransaction {

        public ReportCall {
            branches = List.copyOf(branches);
            receipts = Collections.unmodifiableSortedMap(new TreeMap<>(receipts));
        }
    }

    /**
     * Ends a saga's turn and adds the votes of its branches, or skips a turn that has not started.
     *
     * @param claim as in the turn's {@link Resume}; null for turn 0
     */
    record Suspend(
            TransactionId id,
            int turn,
            @Nullable String claim,
            List<BranchSpec> branches,
            @Nullable String owner) implements OfTransaction {

        public Suspend {
            branches = List.copyOf(branches);
        }
    }

    /**
     * Starts the next turn of a suspended saga, or ends a running turn that has expired.
     *
     * @param claim a unique name, by which a duplicate of the command is recognized
     * @param heartbeat the terms of the turn, or null if it sends no heartbeats
     */
    record Resume(
            TransactionId id,
            int turn,
            String claim,
            Duration timeout,
            @Nullable String owner,
            @Nullable HeartbeatTerms heartbeat)
            implements OfTransaction {

        public Resume(TransactionId id, int turn, String claim, Duration timeout, @Nullable String owner) {
            this(id, turn, claim, timeout, owner, null);
        }
    }

    /**
     * Undoes the running turn of a saga, which is then suspended again.
     *
     * @param claim as in {@link Suspend}
     * @param text why the turn failed, for the timeline
     * @param branches the turn's branches, as in {@link DecideAbort}
     */
    record CancelTurn(
            TransactionId id,
            int turn,
            @Nullable String claim,
            AbortReason reason,
            @Nullable String text,
            List<BranchSpec> branches,
            @Nullable String owner)
            implements OfTransaction {

        public CancelTurn {
            branches = List.copyOf(branches);
        }
    }

    /**
     * Decides to commit the given and the enlisted branches, all of which must have voted (R3).
     *
     * @param branches the caller's branch list, plus the votes of the voting round if there was one
     * @param operator the operator, who may decide another principal's transaction; null if the caller does not act as
     *     an operator
     * @param trace the trace that the decision belongs to, or null
     * @param calls the number of reported calls that the commit must contain (R18), or null if the caller gave none
     */
    record DecideCommit(
            TransactionId id,
            List<BranchSpec> branches,
            @Nullable String owner,
            @Nullable String operator,
            @Nullable TraceParent trace,
            @Nullable Integer calls,
            @Nullable Origin origin)
            implements OfTransaction {

        public DecideCommit(
                TransactionId id,
                List<BranchSpec> branches,
                @Nullable String owner,
                @Nullable String operator,
                @Nullable TraceParent trace,
                @Nullable Integer calls) {
            this(id, branches, owner, operator, trace, calls, null);
        }

        public DecideCommit(
                TransactionId id,
                List<BranchSpec> branches,
                @Nullable String owner,
                @Nullable String operator,
                @Nullable TraceParent trace) {
            this(id, branches, owner, operator, trace, null);
        }

        public DecideCommit(TransactionId id, List<BranchSpec> branches) {
            this(id, branches, null, null, null);
        }

        public DecideCommit withOrigin(@Nullable Origin newOrigin) {
            return new DecideCommit(id, branches, owner, operator, trace, calls, newOrigin);
        }

        public DecideCommit {
            branches = List.copyOf(branches);
            for (BranchSpec branch : branches) {
                if (branch.vote() == Vote.REFUSED) {
                    throw new IllegalArgumentException("a refused branch cannot be committed");
                }
            }
        }
    }

    /**
     * Decides to abort. The decision is durable even for an unknown id.
     *
     * @param text the caller's reason, for the timeline
     * @param operator as in {@link DecideCommit}, which also describes the trace
     * @param byOperator present if this is an operator's action, and not an application's abort of its own transaction
     */
    record DecideAbort(
            TransactionId id,
            AbortReason reason,
            @Nullable String text,
            List<BranchSpec> branches,
            @Nullable String owner,
            @Nullable String operator,
            @Nullable TraceParent trace,
            @Nullable Origin origin,
            @Nullable OperatorAbort byOperator)
            implements OfTransaction {

        public DecideAbort(
                TransactionId id,
                AbortReason reason,
                @Nullable String text,
                List<BranchSpec> branches,
                @Nullable String owner,
                @Nullable String operator,
                @Nullable TraceParent trace) {
            this(id, reason, text, branches, owner, operator, trace, null, null);
        }

        public DecideAbort(
                TransactionId id,
                AbortReason reason,
                @Nullable String text,
                List<BranchSpec> branches,
                @Nullable String owner,
                @Nullable String operator,
                @Nullable TraceParent trace,
                @Nullable Origin origin) {
            this(id, reason, text, branches, owner, operator, trace, origin, null);
        }

        public DecideAbort(TransactionId id, AbortReason reason, @Nullable String text, List<BranchSpec> branches) {
            this(id, reason, text, branches, null, null, null);
        }

        public DecideAbort {
            branches = List.copyOf(branches);
        }

        public DecideAbort withOrigin(@Nullable Origin newOrigin) {
            return new DecideAbort(id, reason, text, branches, owner, operator, trace, newOrigin, byOperator);
        }

        public DecideAbort by(@Nullable OperatorAbort abort) {
            return new DecideAbort(id, reason, text, branches, owner, operator, trace, origin, abort);
        }
    }

    /** Aborts the transaction if its deadline has passed in log time. */
    record AbortIfExpired(TransactionId id) implements OfTransaction {}

    /**
     * An inquiry about a branch that has waited longer than its timeout. Aborts the transaction if it is unknown
     * (protocol.md: Asking).
     */
    record InquireExpired(
            TransactionId id, BranchId branch, @Nullable Origin origin) implements OfTransaction {

        public InquireExpired(TransactionId id, BranchId branch) {
            this(id, branch, null);
        }
    }

    /** Records that a branch has executed the decision. */
    record Acknowledge(TransactionId id, BranchId branch) implements OfTransaction {}

    /** Records a hazard (heuristic outcome): a branch cannot prove that it was prepared, or a step cannot be cancelled. */
    record ReportHazard(
            TransactionId id, BranchId branch, @Nullable String detail) implements OfTransaction {}

    /** Records a failed delivery. */
    record ReportFailure(TransactionId id, BranchId branch, String error, LogTime nextAttemptAt)
            implements OfTransaction {}

    /**
     * An operator's request to deliver to every open branch immediately, including hazards.
     *
     * @param operator the operator's name, or null if the entry has none
     */
    record Retry(TransactionId id, @Nullable String operator) implements OfTransaction, OfOperator {}

    /** Records an operator's manual resolution of a branch. */
    record Resolve(TransactionId id, BranchId branch, Resolution resolution) implements OfTransaction, OfOperator {}

    /** Registers a participant instance, or renews its lease. */
    record Register(
            ParticipantName participant,
            String instance,
            String url,
            Duration ttl,
            @Nullable String channel,
            List<DatabaseRef> databases)
            implements Command {

        public Register {
            databases = List.copyOf(databases);
        }

        /** Registers an instance that receives callbacks and does not name its databases. */
        public Register(ParticipantName participant, String instance, String url, Duration ttl) {
            this(participant, instance, url, ttl, null, List.of());
        }
    }

    /** Removes the registration of a participant instance. */
    record Deregister(ParticipantName participant, String instance) implements Command {}

    /**
     * Records that the leader found a participant unreachable, or reachable again.
     *
     * @param outage why the participant is unreachable, or null if it is reachable
     */
    record ReportReach(
            ParticipantName participant, @Nullable String outage) implements Command {}

    /** Makes the leader's configured policy the policy of the cluster. */
    record AdoptPolicy(Policy policy) implements Command {}

    /** Announces a coordinator node, or updates its announcement. */
    record AnnounceNode(ClusterNode node) implements Command {}

    /** Removes a coordinator node that has left permanently. */
    record ForgetNode(String node) implements Command {}

    /**
     * Raises the feature level if all given nodes have announced support for it. Never lowers the level.
     *
     * @param members the members that must support the level. Any other node stops if it does not
     */
    record RaiseLevel(int level, List<String> members) implements Command {
        public RaiseLevel {
            members = List.copyOf(members);
        }
    }

    /**
     * Records an operator action that has no command of its own, such as a change to the cluster, or the refusal of any action.
     *
     * @param action the kind of action, as one word or two hyphenated words
     * @param subject the affected node or transaction, or null for the whole cluster
     * @param reason the reason that the operator gave
     * @param result null for an action that the state machine has applied itself, and in entries below feature level 12
     */
    record RecordAction(
            String operator,
            String action,
            @Nullable String subject,
            @Nullable String reason,
            @Nullable ActionResult result)
            implements Command, OfOperator {

        public static final String REMOVE_MEMBER = "remove-member";

        public RecordAction(String operator, String action, @Nullable String subject, @Nullable String reason) {
            this(operator, action, subject, reason, null);
        }

        public RecordAction with(@Nullable ActionResult newResult) {
            return new RecordAction(operator, action, subject, reason, newResult);
        }
    }

    /**
     * An operation on locks.
     *
     * @param request a random id that the proposing node chose, by which a duplicate of the command is recognized
     */
    record Locking(long request, LockOperation operation) implements Command {}

    /**
     * Replaces a document if it has the expected version, and otherwise has no effect.
     *
     * @param document null to delete it
     */
    record WriteDocument(
            String key, long expectedVersion, @Nullable Document document) implements Command {}

    /** Advances log time on an idle cluster. Carries nothing but the entry's timestamp. */
    record AdvanceTime() implements Command {}

    /**
     * Moves log time back to the entry's timestamp.
     *
     * @param now the operator's clock
     * @param wrongFor for how long, up to the present log time, a wrong clock may have created ids
     * @param margin how far any other clock that creates ids may be ahead
     */
    record RewindTime(
            LogTime now,
            Duration wrongFor,
            Duration margin,
            String operator,
            @Nullable String reason) implements Command {

        private static final Duration TOLERANCE = Duration.ofMinutes(1);

        /** Whether this clock agrees with the operator's. A rewind to a clock that is behind would reopen existing ids. */
        public boolean isConfirmedBy(LogTime clock) {
            return now.minus(TOLERANCE).isBefore(clock) && clock.isBefore(now.plus(TOLERANCE));
        }
    }
}
