package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Resolution;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.TransactionIds;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a coordinator node. Every node serves every call, and returns only results that it has applied.
 * Methods block, so call them on virtual threads. Thread-safe.
 *
 * <p>All methods may throw {@link UnavailableException} and {@link OverloadedException}, in which case the call decided
 * nothing. Methods that write may also throw {@link IndeterminateException}, in which case the outcome is unknown and
 * the caller should retry with the same content.
 */
public final class Coordinator {

    private static final String DEADLOCK = AbortReason.DEADLOCK.wireName() + ": ";

    private final LogAccess log;
    private final CommitFlow commits;
    private final InquiryFlow inquiries;
    private final CompletionWatch completions;
    private final TransactionIds ids;
    private final OwnerStamping names;
    private final InstantSource clock;
    private final Admission admission;

    /**
     * Creates the coordinator of a node.
     *
     * @param admission decides whether new transactions are accepted
     */
    public Coordinator(
            LogAccess log,
            Proposer proposer,
            VotingRound voting,
            CompletionWatch completions,
            InstantSource clock,
            Admission admission) {
        this.log = log;
        this.commits = new CommitFlow(
                log,
                (id, branches, within, trace) ->
                        admission.workload().whileWaiting(() -> voting.ask(id, branches, within, trace)),
                clock);
        this.inquiries = new InquiryFlow(log, proposer, clock);
        this.completions = completions;
        this.ids = new TransactionIds(clock);
        this.names = new OwnerStamping(log);
        this.clock = clock;
        this.admission = admission;
    }

    /**
     * Begins a transaction with a new id.
     *
     * @param timeout the time until its deadline, capped at the cluster's {@code max-lifetime}
     * @throws RestoredException if transactions cannot begin yet after a restore
     */
    public Reply begin(@Nullable String name, Duration timeout, Requester asker) {
        TransactionId id = ids.next();
        admission.admit(id, log.applied());
        if (log.applied().isLost(id)) {
            throw new RestoredException(log.applied().table().lostUntil().instant());
        }
        return log.apply(new Command.Begin(id, name, timeout, names.writable(asker.principal())));
    }

    /**
     * Adds a branch, or a vote to a branch.
     *
     * @throws LevelTooLowException if the branch is held by an instance, and not every node can read that
     */
    public Reply enlist(TransactionId id, BranchSpec branch, Requester asker) {
        requireLevelFor(List.of(branch));
        return names.answer(asker, (owner, operator) -> log.apply(new Command.Enlist(id, branch, owner)));
    }

    /**
     * Decides the transaction, requesting any missing votes, and waits for a commit to complete if the order says so.
     *
     * @return {@link Reply.Accepted} with the decision, commit or abort, or a rejection
     * @throws LevelTooLowException if a branch is held by an instance, and not every node can read that
     */
    public Reply commit(CommitOrder order, Requester asker) {
        return beginCommit(order, asker).end();
    }

    /**
     * Starts {@link #commit} without blocking, so that several commits can be started together and share an entry.
     *
     * @throws RuntimeException like {@link #commit}, if the commit cannot even start. Later failures are thrown when
     *     the pending call is ended
     */
    public PendingCall<Reply> beginCommit(CommitOrder order, Requester asker) {
        requireLevelFor(order.branches());
        admission.admit(order.id(), log.applied());
        // A node that has just started must query the cluster before it may write the caller's name.
        boolean settled = names.isSettled(asker.principal());
        return new CommitCall(
                order, asker, settled ? commits.begin(orderOf(order, asker.principal(), null, asker)) : null);
    }

    private CommitOrder orderOf(CommitOrder order, @Nullable String owner, @Nullable String operator, Requester asker) {
        return order.of(owner, operator, writable(asker.trace()));
    }

    private final class CommitCall implements PendingCall<Reply> {

        private final CommitOrder order;
        private final Requester asker;
        private final @Nullable PendingCall<Reply> inOwnName;

        private CommitCall(CommitOrder order, Requester asker, @Nullable PendingCall<Reply> inOwnName) {
            this.order = order;
            this.asker = asker;
            this.inOwnName = inOwnName;
        }

        @Override
        public @Nullable Reply soon() {
            Reply reply = inOwnName == null ? null : inOwnName.soon();
            boolean isOver =
                    reply != null && order.awaitCompletion().isZero() && !OwnerStamping.isForOperator(reply, asker);
            return isOver ? reply : null;
        }

        @Override
        public Reply end() {
            OwnerStamping.Call whole = (owner, operator) ->
                    commits.begin(orderOf(order, owner, operator, asker)).end();
            return completed(
                    order,
                    inOwnName == null ? names.answer(asker, whole) : names.orAsOperator(inOwnName.end(), asker, whole));
        }
    }

    private Reply completed(CommitOrder order, Reply reply) {
        // An abort returns as soon as it is decided, because the caller has nothing to wait for.
        if (!order.awaitCompletion().isZero()
                && reply instanceof Reply.Accepted accepted
                && accepted.transaction() instanceof Decided decided
                && decided.decision() == Decision.COMMIT) {
            return new Reply.Accepted(
                    admission.workload().whileWaiting(() -> completions.await(decided, order.awaitCompletion())),
                    accepted.changed());
        }
        return reply;
    }

    /**
     * Decides to abort. The decision is durable even for an unknown id. An unknown transaction that an operator aborts
     * gets no owner, so that the caller that was about to commit it receives the abort.
     *
     * @param text the caller's reason, for the timeline
     * @throws LevelTooLowException if a branch is held by an instance, and not every node can read that
     */
    public Reply abort(TransactionId id, @Nullable String text, List<BranchSpec> branches, Requester asker) {
        requireLevelFor(branches);
        admission.admitAbort(id, log.applied());
        @Nullable String owner = asker.operator() == null ? names.writable(asker.principal()) : null;
        @Nullable String operator = names.writableNow(asker.operator());
        // The initiator aborts a deadlock's victim if the leader could not verify the reports, or is of another
        // cluster.
        String cycle = text != null
                        && text.startsWith(DEADLOCK)
                        && log.applied().nodes().level() >= FeatureLevels.neededByLocks()
                ? text.substring(DEADLOCK.length())
                : null;
        return log.apply(new Command.DecideAbort(
                id,
                cycle == null ? AbortReason.REQUESTED : AbortReason.DEADLOCK,
                cycle == null ? text : cycle,
                branches,
                owner,
                operator,
                writable(asker.trace())));
    }

    /** Returns the current state of the transaction, or a rejection that explains why it is not available. */
    public Reply find(TransactionId id) {
        return found(log.read(), id, clock.millis());
    }

    /** Computes the reply to a lookup of the transaction in the given state. Pure. */
    static Reply found(CoordinatorState recent, TransactionId id, long wallMillis) {
        GlobalTransaction known = recent.table().find(id);
        if (known != null) {
            return new Reply.Accepted(known, false);
        }
        if (recent.isLost(id)) {
            return new Reply.Rejected(
                    new Rejection.OutcomeLost(id, recent.table().lostUntil()));
        }
        Duration age = Duration.ofMillis(wallMillis - id.createdAtMillis());
        boolean tooOld = recent.isForgotten(id) || age.compareTo(recent.policy().maxLifetime()) > 0;
        return new Reply.Rejected(tooOld ? new Rejection.OutcomeForgotten(id) : new Rejection.TransactionUnknown(id));
    }

    public TransactionQuery.Page list(TransactionQuery query) {
        return query.run(log.read(), clock.instant());
    }

    /** Returns the outcomes in the order of the inquiries. */
    public List<Outcome> outcomes(List<BranchInquiry> asked) {
        return inquiries.answer(asked);
    }

    /** Returns the branches for which {@link #outcomes} returned {@code pending} on this node. */
    public UndecidedBranches undecided() {
        return inquiries.undecided();
    }

    /**
     * Retries the transaction's outstanding deliveries immediately.
     *
     * @param operator the requesting operator
     */
    public Reply retry(TransactionId id, String operator) {
        return log.apply(new Command.Retry(id, names.writable(operator)));
    }

    /** Records an operator's action on the cluster, unless some node could not read the entry yet. */
    public void record(Command.RecordAction action) {
        if (names.writable(action.operator()) != null) {
            log.apply(action);
        }
    }

    public Reply resolve(TransactionId id, BranchId branch, Resolution resolution) {
        return log.apply(new Command.Resolve(id, branch, resolution));
    }

    /** Registers an instance or renews its lease. {@link #canRead} must be true for the registration. */
    public Reply register(Command.Register registration) {
        admission.admit(registration, log.applied());
        return log.apply(registration);
    }

    /** Whether every node can read the registration. Waits briefly for the feature level of a cluster that has just started. */
    public boolean canRead(Command.Register registration) {
        int needed = FeatureLevels.neededBy(registration);
        // A node that has no leader or is catching up must not be mistaken for an old version, so the read fails or
        // waits.
        return needed <= log.applied().nodes().level()
                || needed <= log.read().nodes().level()
                || LevelWait.reaches(needed, () -> log.applied().nodes());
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
    public @Nullable String leader() {
        return log.leader();
    }

    /** Returns the URL of the leader if that is another node, or null if it is this node or unknown. */
    public @Nullable String otherLeader() {
        return log.otherLeader();
    }

    /** Returns the state applied on this node without blocking. Use it for limits and gauges, not for responses. */
    public CoordinatorState applied() {
        return log.applied();
    }

    /** Returns the trace, or null while some node could not read it. */
    private @Nullable TraceParent writable(@Nullable TraceParent trace) {
        return log.applied().nodes().level() < FeatureLevels.neededByTraces() ? null : trace;
    }

    private void requireLevelFor(List<BranchSpec> branches) {
        LevelTooLowException refusal =
                LevelTooLowException.refusalOf(branches, log.applied().nodes());
        if (refusal != null) {
            throw refusal;
        }
    }
}
