package dev.concordat.test.internal.coordinator;

import dev.concordat.participant.internal.transaction.branch.ResourceTag;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BeginRequest;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.ReceiptTotals;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides transactions. Unlike a real coordinator it forgets none, and responds only after trying phase two. Thread-safe. */
public final class Transactions {

    private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);
    private static final TransactionIds IDS = new TransactionIds(InstantSource.system());
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration MAX_LIFETIME = Duration.ofHours(1);
    private static final Duration MAX_SAGA_LIFETIME = Duration.ofDays(30);

    /** Shorter than the starter's request timeout and abort budget. */
    private static final Duration COMMIT_WAIT = Duration.ofSeconds(4);

    private static final Duration ABORT_WAIT = Duration.ofMillis(1_500);

    private final Map<TransactionId, Transaction> all = Collections.synchronizedMap(new LinkedHashMap<>());
    private final Dispatcher dispatcher;
    private final Faults faults;
    private final FinishedListeners listeners;
    private final ReentrantLock gate = new ReentrantLock(true);

    Transactions(Dispatcher dispatcher, Faults faults) {
        this.dispatcher = dispatcher;
        this.faults = faults;
        this.listeners = new FinishedListeners(faults);
    }

    public FinishedListeners listeners() {
        return listeners;
    }

    /** Returns a new transaction id. */
    public static TransactionId newId() {
        return IDS.next();
    }

    public TransactionView beginSaga(TransactionId id, BeginRequest request) {
        Duration timeout = Objects.requireNonNullElse(request.timeout(), DEFAULT_TIMEOUT);
        if (timeout.compareTo(MAX_SAGA_LIFETIME) > 0) {
            throw Problem.invalid("The timeout must be at most max-saga-lifetime, " + MAX_SAGA_LIFETIME + ".");
        }
        return begin(
                id, request, timeout.compareTo(MAX_LIFETIME) > 0 ? Transaction.Kind.LONG_SAGA : Transaction.Kind.SAGA);
    }

    TransactionView begin(TransactionId id, BeginRequest request) {
        return begin(id, request, Transaction.Kind.ORDINARY);
    }

    private TransactionView begin(TransactionId id, BeginRequest request, Transaction.Kind kind) {
        Duration timeout = Objects.requireNonNullElse(request.timeout(), DEFAULT_TIMEOUT);
        return all.computeIfAbsent(
                        id,
                        key -> new Transaction(id, request.name(), Instant.now().plus(timeout), kind)
                                .addLabel(request.label()))
                .view();
    }

    Transaction get(TransactionId id) {
        Transaction transaction = all.get(id);
        if (transaction == null) {
            throw new Problem(404, "transaction-unknown", "The transaction " + id + " is unknown.");
        }
        if (transaction.isOverdue()) {
            decide(transaction, AbortReason.DEADLINE_PASSED);
        }
        return transaction;
    }

    Optional<Transaction> find(TransactionId id) {
        return all.containsKey(id) ? Optional.of(get(id)) : Optional.empty();
    }

    /** Adds the origin to a transaction, if it exists. */
    void addOrigin(TransactionId id, @Nullable Origin origin) {
        find(id).ifPresent(transaction -> transaction.addOrigin(origin));
    }

    boolean isDecided(TransactionId id) {
        return all.containsKey(id) && get(id).decision() != null;
    }

    private Transaction getOrCreate(TransactionId id) {
        all.computeIfAbsent(id, key -> new Transaction(key, null, null, Transaction.Kind.ORDINARY));
        return get(id);
    }

    /** Decides to commit if all branches agree, and returns the transaction with either decision. */
    public TransactionView commit(TransactionId id, CommitRequest request, ReceiptTotals receipts)
            throws InterruptedException {
        Integer calls = request.calls();
        List<Branch> branches = branches(request.branches());
        Transaction transaction = request.branches() == null || calls != null ? get(id) : getOrCreate(id);
        Optional<String> miscount = transaction.findMiscount(calls);
        transaction.requireCommittable(branches);
        transaction.merge(branches);
        miscount.ifPresent(cause -> refuse(transaction, cause));
        if (transaction.decision() == null) {
            Duration timeout = Objects.requireNonNullElse(request.timeout(), DEFAULT_TIMEOUT);
            AbortReason failure = dispatcher.collectVotes(transaction, timeout);
            decide(transaction, () -> {
                // A call may have been reported during the voting round.
                Optional<String> cause = failure != null
                        ? Optional.empty()
                        : transaction.findMiscount(calls).or(() -> transaction.findMismatch(receipts));
                cause.ifPresent(transaction::setCause);
                return cause.isPresent() ? AbortReason.VOTE_REFUSED : failure;
            });
        }
        return awaitPhaseTwo(transaction, COMMIT_WAIT);
    }

    /** Adds the branches of a failed call, which get an abort order unless the decision lists them. */
    void addUncounted(Transaction transaction, List<Branch> branches) {
        transaction.addUncounted(branches);
        dispatcher.abortUncounted(transaction);
    }

    /** Aborts an undecided transaction with the reason {@code vote-refused}. */
    void refuse(Transaction transaction, String cause) {
        decide(transaction, () -> {
            transaction.setCause(cause);
            return AbortReason.VOTE_REFUSED;
        });
    }

    /** Returns the cause of an abort that the reason alone does not explain, such as a mismatch of receipts. */
    public Optional<String> cause(TransactionId id) {
        return get(id).cause();
    }

    /** Returns why a branch has refused its vote, if its participant gave a cause. */
    public Optional<String> refusal(TransactionId id) {
        return get(id).refusal();
    }

    /** Decides to abort unless the transaction is committed, and returns the transaction with either decision. */
    public TransactionView abort(TransactionId id, @Nullable List<BranchRequest> listed) {
        return abort(id, listed, null);
    }

    TransactionView abort(TransactionId id, @Nullable List<BranchRequest> listed, @Nullable String text) {
        List<Branch> branches = branches(listed);
        Transaction transaction = getOrCreate(id);
        transaction.requireCurrent(branches);
        if (transaction.decision() == null) {
            transaction.merge(branches);
            decide(transaction, () -> {
                Optional.ofNullable(text).map(AbortPrefix.REQUESTED::strip).ifPresent(transaction::setCause);
                return AbortReason.REQUESTED;
            });
        }
        return awaitPhaseTwo(transaction, ABORT_WAIT);
    }

    /** Cancels the running turn of a saga, or aborts a saga that cannot be suspended again. */
    void cancelTurn(Transaction saga, AbortReason reason, List<Branch> listed) {
        if (saga.cancelTurn(listed)) {
            dispatcher.deliver(saga);
        } else {
            saga.merge(listed);
            decide(saga, reason);
        }
    }

    TransactionView awaitCancels(Transaction saga) {
        return awaitPhaseTwo(saga, ABORT_WAIT);
    }

    /** Aborts a transaction as its deadline would. */
    public void expire(TransactionId id) {
        Transaction transaction = get(id);
        decide(transaction, AbortReason.DEADLINE_PASSED);
        if (transaction.decision() == Decision.COMMIT) {
            throw new IllegalStateException("Cannot expire " + id + ", because it is committed");
        }
    }

    /** Sends the decision again to the branches that have reported a hazard. */
    public void retry(TransactionId id) {
        Transaction transaction = get(id);
        if (!transaction.clearHazards()) {
            throw new IllegalStateException("Cannot retry " + id + ", because none of its branches is a hazard");
        }
        dispatcher.deliver(transaction);
    }

    /** Returns the outcome of a branch. An expired inquiry aborts an undecided transaction. */
    public Outcome inquire(Inquiry inquiry) {
        TransactionId id = TransactionId.parse(Problem.required(inquiry.transaction(), "transaction"));
        if (Boolean.TRUE.equals(inquiry.expired())) {
            decide(getOrCreate(id), AbortReason.IN_DOUBT_INQUIRY);
        }
        return faults.isHolding() || !all.containsKey(id)
                ? Outcome.PENDING
                : get(id).outcome(inquiry.branch(), inquiry.participant());
    }

    /** Returns all transactions, oldest first. */
    public List<TransactionView> views() {
        return snapshot().stream().map(Transaction::view).toList();
    }

    /** Counts the branches of a participant that have yet to acknowledge a decision. */
    long openBranches(String participant) {
        return snapshot().stream()
                .flatMap(transaction -> transaction.branches().stream()
                        .filter(branch ->
                                !branch.isStep() || transaction.outcome(branch.id(), null) != Outcome.PENDING))
                .filter(branch -> branch.participant().equals(participant) && branch.isOpen())
                .count();
    }

    private List<Transaction> snapshot() {
        return List.copyOf(all.values());
    }

    private void decide(Transaction transaction, AbortReason abort) {
        decide(transaction, () -> abort);
    }

    /** {@code findAbort} returns null to commit. No call is reported between it and the decision. */
    private void decide(Transaction transaction, Supplier<@Nullable AbortReason> findAbort) {
        gate.lock();
        try {
            if (transaction.decide(findAbort)) {
                logIfExpired(transaction.view());
                dispatcher.abortUncounted(transaction);
                dispatcher.deliver(transaction);
            }
        } finally {
            gate.unlock();
        }
    }

    private static void logIfExpired(TransactionView view) {
        if (view.saga() != null && AbortReason.DEADLINE_PASSED.wireName().equals(view.reason())) {
            LOG.info(
                    "A saga has expired, so its steps are cancelled, transaction={}, name={}",
                    view.transaction(),
                    view.name());
        }
    }

    /** Returns the lock that holds back decisions. */
    ReentrantLock gate() {
        return gate;
    }

    /** Whether a database of the participant does not show a decided commit yet. */
    boolean isCommitting(String participant) {
        return snapshot().stream()
                .filter(transaction -> transaction.decision() == Decision.COMMIT)
                .flatMap(transaction -> transaction.branches().stream())
                .anyMatch(branch -> branch.participant().equals(participant)
                        && branch.isOpen()
                        && ResourceTag.nameIn(new BranchId(branch.id())).isEmpty());
    }

    /** Waits for one attempt per branch, so that a test sees the outcome in its databases as soon as the call returns. */
    private TransactionView awaitPhaseTwo(Transaction transaction, Duration timeout) {
        Wait.until(timeout, () -> faults.isHolding() || !transaction.awaitsFirstAttempt());
        return transaction.view();
    }

    static List<Branch> branches(@Nullable List<BranchRequest> listed) {
        return listed == null ? List.of() : listed.stream().map(Branch::new).toList();
    }
}
