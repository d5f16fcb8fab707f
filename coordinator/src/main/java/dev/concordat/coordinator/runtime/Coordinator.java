package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.LogStart;
import dev.concordat.coordinator.transaction.OlderIdRules;
import dev.concordat.coordinator.transaction.OperatorAbort;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Resolution;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.HeartbeatTerms;
import dev.concordat.protocol.internal.TicketContext;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operations of a coordinator node. Every node serves every call, and returns only results that it has applied.
 * Methods block, so call them on virtual threads. Thread-safe.
 *
 * <p>All methods may throw {@link UnavailableException} and {@link OverloadedException}, in which case the call decided
 * nothing. Below the {@linkplain FeatureLevels#FLOOR floor}, requests that write throw {@link LevelTooLowException}.
 * Methods that write may also throw {@link IndeterminateException}, in which case the outcome is unknown and
 * the caller should retry with the same content.
 */
public final class Coordinator {

    private static final Logger LOGGER = LoggerFactory.getLogger(Coordinator.class);

    private final LogAccess log;
    private final Origins origins;
    private final VotingRound voting;
    private final InquiryFlow inquiryFlow;
    private final CompletionWatch completions;
    private final TransactionIds ids;
    private final InstantSource clock;
    private final TransactionAdmission transactionAdmission;

    /**
     * Creates the coordinator of a node.
     *
     * @param transactionAdmission decides whether new transactions are accepted
     */
    public Coordinator(
            LogAccess log,
            Proposer proposer,
            VotingRound voting,
            CompletionWatch completions,
            InstantSource clock,
            TransactionAdmission transactionAdmission) {
        this.log = log;
        this.voting = (id, branches, timeout, trace) -> transactionAdmission
                .limiter()
                .runWithoutPermits(() -> voting.requestVotes(id, branches, timeout, trace));
        this.origins = new Origins(log::applied);
        this.inquiryFlow = new InquiryFlow(log, proposer, clock, origins);
        this.completions = completions;
        this.ids = new TransactionIds(clock);
        this.clock = clock;
        this.transactionAdmission = transactionAdmission;
    }

    /**
     * Begins a transaction with a new id.
     *
     * @param timeout the time until its deadline, capped at the cluster's {@code max-lifetime}
     * @throws RecentlyRestoredException if transactions cannot begin yet after a restore
     */
    public Reply begin(@Nullable String name, Duration timeout, Requester requester) {
        return begin(nextId(), name, null, timeout, false, null, null, requester);
    }

    /** Like {@link #begin}, and lets calls join with the ticket. */
    public Reply beginWithTicket(
            @Nullable String name, @Nullable String label, Duration timeout, String ticket, Requester requester) {
        return begin(nextId(), name, label, timeout, false, TicketContext.hashOf(ticket), null, requester);
    }

    /**
     * Begins a saga. Idempotent for a given id.
     *
     * @param id null for a new id
     */
    public Reply beginSaga(
            @Nullable TransactionId id,
            @Nullable String name,
            @Nullable String label,
            Duration timeout,
            @Nullable HeartbeatTerms heartbeat,
            Requester requester) {
        return begin(id == null ? nextId() : id, name, label, timeout, true, null, heartbeat, requester);
    }

    private Reply begin(
            TransactionId id,
            @Nullable String name,
            @Nullable String label,
            Duration timeout,
            boolean saga,
            @Nullable String ticketHash,
            @Nullable HeartbeatTerms heartbeat,
            Requester requester) {
        transactionAdmission.admit(id, log.applied());
        if (log.applied().isLostInRestore(id)
                && (!saga || clock.millis() <= log.applied().table().lostUntil().millis())) {
            throw new RecentlyRestoredException(
                    log.applied().table().lostUntil().instant());
        }
        return log.apply(new Command.Begin(
                id, name, timeout, requester.principal(), saga, ticketHash, requester.origin(), heartbeat, label));
    }

    /** Never returns an id that is older than the log, whose start may be ahead of this node's clock. */
    private TransactionId nextId() {
        return ids.notBefore(LogStart.of(log.applied()).millis());
    }

    /** Applies a command that needs a known transaction. An older id is never reported as unknown, which would deny a commit. */
    private Reply applyToKnown(Command.OfTransaction command) {
        Reply reply = log.apply(command);
        return reply instanceof Reply.Rejected(Rejection.TransactionUnknown _)
                        && LogStart.isAfter(log.applied(), command.id())
                ? olderThanLog(log.applied(), command.id())
                : reply;
    }

    private static Reply olderThanLog(CoordinatorState state, TransactionId id) {
        return new Reply.Rejected(new Rejection.OlderThanLog(id, LogStart.of(state)));
    }

    /** Adds a branch, or a vote to a branch. */
    public Reply enlist(TransactionId id, BranchSpec branch, Requester requester) {
        OwnedCall enlist = (owner, operator) -> applyToKnown(new Command.Enlist(id, branch, owner));
        return enlist.execute(requester);
    }

    /** Records a call whose ticket has been checked. */
    public Reply report(Command.ReportCall report) {
        return applyToKnown(report);
    }

    /** Suspends a saga, which not even an operator can do for its owner. */
    public Reply suspend(Command.Suspend command) {
        return applyToKnown(command);
    }

    /** Resumes a saga, on the same terms as {@link #suspend}. */
    public Reply resume(Command.Resume command) {
        return applyToKnown(command);
    }

    /** Cancels a turn of a saga, on the same terms as {@link #suspend}. */
    public Reply cancelTurn(Command.CancelTurn command) {
        return applyToKnown(command);
    }

    /**
     * Starts to decide the transaction without blocking, so that several commits can share an entry. The call requests
     * any missing votes, and waits for a commit to complete if the request asks for it.
     *
     * @return a call that ends with a rejection, or with {@link Reply.Accepted} and the decision, commit or abort.
     *     Failures after the start are thrown when it is ended
     */
    public PendingCall<Reply> beginCommit(CommitSpec commitSpec, Requester requester) {
        return beginCommit(commitSpec, requester, null);
    }

    /**
     * Starts a commit of a batch. If it passes a request to {@code sharedVotes}, give that to {@link SharedVoting} before {@link
     * PendingCall#awaitFirstEntry}, which throws {@link VotesPendingException} unless the votes have arrived.
     */
    public PendingCall<Reply> beginCommit(
            CommitSpec commitSpec, Requester requester, @Nullable Consumer<SharedVoting.Request> sharedVotes) {
        transactionAdmission.admit(commitSpec.id(), log.applied());
        // Waiting for the floor blocks, and no branch should prepare for a commit that cannot be written.
        boolean writable = log.applied().nodes().level() >= FeatureLevels.FLOOR;
        return new CommitCall(
                commitSpec,
                requester,
                writable ? startFlow(commitSpec, requester.principal(), null, requester, sharedVotes) : null);
    }

    private CommitFlow startFlow(
            CommitSpec commitSpec,
            @Nullable String owner,
            @Nullable String operator,
            Requester requester,
            @Nullable Consumer<SharedVoting.Request> sharedVotes) {
        // A lost log may have rolled back a branch since its vote (I14).
        CommitSpec spec = OlderIdRules.needsEvidence(log.applied(), commitSpec.id())
                ? commitSpec.withoutPreparedVotes()
                : commitSpec;
        return new CommitFlow(
                log,
                voting,
                clock,
                spec.withCaller(owner, operator, requester.trace()).withOrigin(requester.origin()),
                sharedVotes);
    }

    private final class CommitCall implements PendingCall<Reply> {

        private final CommitSpec commitSpec;
        private final Requester requester;
        private final @Nullable PendingCall<Reply> callAsOwner;

        private CommitCall(CommitSpec commitSpec, Requester requester, @Nullable PendingCall<Reply> callAsOwner) {
            this.commitSpec = commitSpec;
            this.requester = requester;
            this.callAsOwner = callAsOwner;
        }

        @Override
        public @Nullable Reply awaitFirstEntry() {
            Reply reply = callAsOwner == null ? null : callAsOwner.awaitFirstEntry();
            boolean isComplete = reply != null
                    && commitSpec.awaitCompletion().isZero()
                    && !OwnedCall.needsOperatorRetry(reply, requester);
            return isComplete ? reply : null;
        }

        @Override
        public Reply await() {
            log.requireLevel(FeatureLevels.FLOOR);
            OwnedCall blockingCommit = (owner, operator) ->
                    startFlow(commitSpec, owner, operator, requester, null).await();
            return awaitCompletion(
                    commitSpec,
                    callAsOwner == null
                            ? blockingCommit.execute(requester)
                            : blockingCommit.retryAsOperatorIfNeeded(callAsOwner.await(), requester));
        }
    }

    private Reply awaitCompletion(CommitSpec commitSpec, Reply reply) {
        // An abort returns as soon as it is decided, because the caller has nothing to wait for.
        if (!commitSpec.awaitCompletion().isZero()
                && reply instanceof Reply.Accepted accepted
                && accepted.transaction() instanceof Decided decided
                && decided.decision() == Decision.COMMIT) {
            return new Reply.Accepted(
                    transactionAdmission
                            .limiter()
                            .runWithoutPermits(() -> completions.await(decided, commitSpec.awaitCompletion())),
                    accepted.changed());
        }
        return reply;
    }

    /**
     * Decides to abort. The decision is durable even for an unknown id. An unknown transaction that an operator aborts
     * gets no owner, so that the caller that was about to commit it receives the abort.
     *
     * @param text the caller's reason, for the timeline
     */
    public Reply abort(TransactionId id, @Nullable String text, List<BranchSpec> branches, Requester requester) {
        return abort(id, text, branches, requester, null, false);
    }

    /**
     * Like {@link #abort(TransactionId, String, List, Requester)}, and records an operator's action if there is one.
     *
     * @param commitRuledOut whether the initiator states that no coordinator has accepted a commit request
     */
    public Reply abort(
            TransactionId id,
            @Nullable String text,
            List<BranchSpec> branches,
            Requester requester,
            @Nullable OperatorAbort byOperator,
            boolean commitRuledOut) {
        transactionAdmission.admitAbort(id, log.applied());
        // Only a state at the floor is certain to have the log's start.
        log.requireLevel(FeatureLevels.FLOOR);
        boolean needsEvidence = OlderIdRules.needsEvidence(log.applied(), id);
        if (needsEvidence && !commitRuledOut && OlderIdRules.needsEvidence(log.read(), id)) {
            return olderThanLog(log.applied(), id);
        }
        // The initiator aborts a deadlock's victim if the leader could not verify the reports, or is of another
        // cluster. For an older id, the reason REQUESTED records the initiator's statement.
        String cycle = needsEvidence ? null : AbortPrefix.DEADLOCK.parse(text).orElse(null);
        return log.apply(new Command.DecideAbort(
                id,
                cycle == null ? AbortReason.REQUESTED : AbortReason.DEADLOCK,
                cycle == null ? withoutRequestedPrefix(text) : cycle,
                branches,
                requester.operator() == null ? requester.principal() : null,
                requester.operator(),
                requester.trace(),
                requester.origin() == null ? origins.of(id) : requester.origin(),
                byOperator));
    }

    /** A starter begins its text with its own reason. The timeline already has that one. */
    private static @Nullable String withoutRequestedPrefix(@Nullable String text) {
        return AbortPrefix.REQUESTED.parse(text).orElse(text);
    }

    /** Returns the origins that services have reported to this node. */
    public Origins origins() {
        return origins;
    }

    /** Returns the current state of the transaction, or a rejection that explains why it is not available. */
    public Reply find(TransactionId id) {
        return lookup(log.read(), id, clock.millis());
    }

    /** Computes the reply to a lookup of the transaction in the given state. Pure. */
    static Reply lookup(CoordinatorState state, TransactionId id, long wallMillis) {
        GlobalTransaction transaction = state.table().find(id);
        if (transaction instanceof Decided && OlderIdRules.needsEvidence(state, id)) {
            return olderThanLog(state, id);
        }
        if (transaction != null) {
            return new Reply.Accepted(transaction, false);
        }
        if (state.isLostInRestore(id)) {
            return new Reply.Rejected(
                    new Rejection.OutcomeLost(id, state.table().lostUntil()));
        }
        if (LogStart.isPrecededBy(state, id)) {
            return olderThanLog(state, id);
        }
        Duration age = Duration.ofMillis(wallMillis - id.createdAtMillis());
        boolean tooOld = state.isForgotten(id) || age.compareTo(state.policy().maxLifetime()) > 0;
        return new Reply.Rejected(tooOld ? new Rejection.OutcomeForgotten(id) : new Rejection.TransactionUnknown(id));
    }

    public TransactionQuery.Page list(TransactionQuery query) {
        return query.run(log.read(), clock.instant());
    }

    /** Returns the outcomes in the order of the inquiries. */
    public List<Outcome> outcomes(List<BranchInquiry> branchInquiries) {
        if (LogStart.isDue(log.applied())) {
            // Until the log has its start, an old id would count as forgotten.
            log.requireLevel(FeatureLevels.FLOOR);
        }
        return inquiryFlow.resolve(branchInquiries);
    }

    /** Returns the tracker of the branches for which {@link #outcomes} returned {@code pending} on this node. */
    public OpenTransactionTracker openTransactions() {
        return inquiryFlow.openTransactions();
    }

    /** Returns the tracker of the branches that committed transactions have left out. */
    public OrphanedBranches orphans() {
        return inquiryFlow.orphans();
    }

    /**
     * Retries the transaction's outstanding deliveries immediately.
     *
     * @param operator the requesting operator
     */
    public Reply retry(TransactionId id, String operator) {
        return log.apply(new Command.Retry(id, operator));
    }

    /**
     * Records an operator's action on the cluster. Below the floor it is only logged on this node, so that an operator
     * can still remove the member that holds the level back.
     */
    public void record(Command.RecordAction action) {
        if (log.isLevelActive(FeatureLevels.FLOOR)) {
            log.apply(action);
        } else {
            LOGGER.atWarn()
                    .addKeyValue("operator", action.operator())
                    .addKeyValue("action", action.action())
                    .addKeyValue("subject", action.subject())
                    .addKeyValue("reason", action.reason())
                    .log("An operator's action is not recorded in the cluster, because its feature level is too low");
        }
    }

    /** Moves log time back, and returns the state afterwards. */
    public CoordinatorState rewind(Command.RewindTime command) {
        log.apply(command);
        return log.read();
    }

    public Reply resolve(TransactionId id, BranchId branch, Resolution resolution) {
        return log.apply(new Command.Resolve(id, branch, resolution));
    }

    /** Registers an instance or renews its lease. */
    public Reply register(Command.Register registration) {
        if (!ReservedNames.contains(registration.participant())) {
            log.requireLevel(FeatureLevels.FLOOR);
        }
        transactionAdmission.admit(registration, log.applied());
        return log.apply(registration);
    }

    public Reply deregister(ParticipantName participant, String instance) {
        return log.apply(new Command.Deregister(participant, instance));
    }

    public Reply announce(ClusterNode node) {
        return log.apply(new Command.AnnounceNode(node));
    }

    public Reply forgetNode(String node) {
        return log.apply(new Command.ForgetNode(node));
    }

    public Reply raiseLevel(int level, List<String> members) {
        return log.apply(new Command.RaiseLevel(level, members));
    }

    /** Performs a linearizable read: the state contains everything acknowledged before this call. */
    public CoordinatorState read() {
        return log.read();
    }

    /** Returns the URL of the leader as currently known to this node, or null if it is unknown. */
    public @Nullable String leaderUrl() {
        return log.leaderUrl();
    }

    /** Returns the URL of the leader if that is another node, or null if it is this node or unknown. */
    public @Nullable String remoteLeaderUrl() {
        return log.remoteLeaderUrl();
    }

    /** Returns the state applied on this node without blocking. Use it for limits and gauges, not for responses. */
    public CoordinatorState applied() {
        return log.applied();
    }
}
