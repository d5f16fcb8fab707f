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
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that can be asked of a coordinator node. Every node answers every call; what it answers has been applied
 * there. Methods block, so call them on virtual threads; safe for use by many.
 *
 * <p>All of them may throw {@link UnavailableException} and {@link OverloadedException} (nothing was decided by the call)
 * and, where they write, {@link IndeterminateException} (nothing is promised; ask again with the same content).
 */
public final class Coordinator {

    private final LogAccess log;
    private final CommitFlow commits;
    private final InquiryFlow inquiries;
    private final CompletionWatch completions;
    private final TransactionIds ids;
    private final OwnerStamping names;
    private final InstantSource clock;
    private final Admission admission;

    /**
     * @param admission of new transactions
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
     * Begins a transaction under a new identifier.
     *
     * @param timeout until its deadline, cut to the cluster's {@code max-lifetime}
     * @throws RestoredException if nothing can be begun yet after a restore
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
     * Decides, asking for missing votes, and waits for the completion of a commit as ordered.
     *
     * @return {@link Reply.Accepted} with whatever was decided, commit or abort, or a rejection
     * @throws LevelTooLowException if a branch is held by an instance, and not every node can read that
     */
    public Reply commit(CommitOrder order, Requester asker) {
        return beginCommit(order, asker).end();
    }

    /**
     * Begins {@link #commit}, so that several can be begun at once and share an entry. Waits for nothing.
     *
     * @throws RuntimeException as {@link #commit}, if it cannot even begin; whatever else it throws comes with its end
     */
    public PendingCall<Reply> beginCommit(CommitOrder order, Requester asker) {
        requireLevelFor(order.branches());
        admission.admit(order.id(), log.applied());
        // Whether its name may be written, a node that has just started has to ask the others.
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
        // An abort is answered as soon as it is decided: there is nothing that the caller could be waiting for.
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
     * Decides to abort, durably, also for an identifier never seen. What an operator aborts so belongs to nobody: whoever
     * was about to commit it is told.
     *
     * @param text the caller's reason, for the timeline
     * @throws LevelTooLowException if a branch is held by an instance, and not every node can read that
     */
    public Reply abort(TransactionId id, @Nullable String text, List<BranchSpec> branches, Requester asker) {
        requireLevelFor(branches);
        admission.admitAbort(id, log.applied());
        @Nullable String owner = asker.operator() == null ? names.writable(asker.principal()) : null;
        @Nullable String operator = names.writableNow(asker.operator());
        return log.apply(new Command.DecideAbort(
                id, AbortReason.REQUESTED, text, branches, owner, operator, writable(asker.trace())));
    }

    /** The transaction as it is, or the rejection that says why it cannot be shown. */
    public Reply find(TransactionId id) {
        return found(log.read(), id, clock.millis());
    }

    /** What a state says of a transaction to whoever wants to see it. Pure. */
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

    /** Answers in the order of the inquiries. */
    public List<Outcome> outcomes(List<BranchInquiry> asked) {
        return inquiries.answer(asked);
    }

    /** The branches for which {@link #outcomes} returned {@code pending} on this node. */
    public UndecidedBranches undecided() {
        return inquiries.undecided();
    }

    /**
     * Delivers at once whatever is outstanding.
     *
     * @param operator who wants it
     */
    public Reply retry(TransactionId id, String operator) {
        return log.apply(new Command.Retry(id, names.writable(operator)));
    }

    /** Writes down what an operator does to the cluster, unless some node could not read that yet. */
    public void record(Command.RecordAction action) {
        if (names.writable(action.operator()) != null) {
            log.apply(action);
        }
    }

    public Reply resolve(TransactionId id, BranchId branch, Resolution resolution) {
        return log.apply(new Command.Resolve(id, branch, resolution));
    }

    /** Registers an instance or renews its lease; {@link #canRead} must be true of it. */
    public Reply register(Command.Register registration) {
        return log.apply(registration);
    }

    /** Whether every node can read the registration. Waits briefly for the feature level of a cluster that has just started. */
    public boolean canRead(Command.Register registration) {
        int needed = FeatureLevels.neededBy(registration);
        // A node without a leader, or one that is catching up, must not pass for an old version: the read fails or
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

    /** A state that contains everything acknowledged before this call. */
    public CoordinatorState read() {
        return log.read();
    }

    /** Address of the node that leads, as this node knows it now; null if it does not. */
    public @Nullable String leader() {
        return log.leader();
    }

    /** The same if another node leads; null if this one does, or nobody is known to. */
    public @Nullable String otherLeader() {
        return log.otherLeader();
    }

    /** This node's own state, at once; for bounds and gauges, not for answers. */
    public CoordinatorState applied() {
        return log.applied();
    }

    /** The trace as it may be written: itself, or null while some node could not read it. */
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
