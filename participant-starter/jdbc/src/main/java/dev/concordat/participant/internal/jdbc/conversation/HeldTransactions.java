package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.conversation.HeldAdmission.Place;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.ConversationSql;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.FailureSummary;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.participant.internal.jdbc.lockwait.DeadlockVictims;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.participant.internal.transaction.branch.RecoveryPlan.WaitingBranch;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the transactions of one database that this instance holds open for later calls. Their number is limited, and
 * each is held at most until its global transaction times out. Their connections come from the application's pool.
 * Thread-safe.
 */
public final class HeldTransactions implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HeldTransactions.class);
    private static final LocalWork NOT_BEGUN = new LocalWork("", true);
    private static final String ABORTED = "it is aborted";

    private final String instance;
    private final String sessionMark;
    private final HeldAdmission admission;
    private final DeferredCallbacks callbacks;
    private final ScheduledThreadPoolExecutor scheduler;

    /** The lists are immutable and not empty. Only changes require the lock. */
    private final Map<TransactionId, List<HeldTransaction>> open = new ConcurrentHashMap<>();

    private final Map<HeldTransaction, Place> places = new ConcurrentHashMap<>();
    private final EndedBranches ended;

    /** Creates the manager for one participant instance, which holds at most {@code maxHeld} transactions concurrently. */
    public HeldTransactions(String instance, int maxHeld, DeferredCallbacks callbacks) {
        this(instance, HeldLimits.fixed(maxHeld, HeldLimits.DEFAULT_THREADS), callbacks);
    }

    public HeldTransactions(String instance, HeldLimits limits, DeferredCallbacks callbacks) {
        this.instance = instance;
        this.sessionMark = sessionMark(instance);
        this.admission = new HeldAdmission(instance, limits);
        this.callbacks = callbacks;
        this.ended = new EndedBranches(callbacks);
        this.scheduler = new ScheduledThreadPoolExecutor(1, DaemonThreads.named("concordat-held-transactions"));
        scheduler.setRemoveOnCancelPolicy(true);
        scheduler.setKeepAliveTime(1, TimeUnit.SECONDS);
        scheduler.allowCoreThreadTimeOut(true);
    }

    public String instance() {
        return instance;
    }

    public HeldAdmission admission() {
        return admission;
    }

    /** See {@link HeldAdmission#tryEnter}. The caller keeps the place while it calls {@link #begin}. */
    public Optional<Place> tryTakePlace(BranchScope scope) {
        ended.requireNotEnded(scope);
        requireNotAborted(scope);
        return admission.tryEnter(scope);
    }

    /** See {@link HeldAdmission#enter}. A transaction that has ended here does not wait, because {@link #begin} refuses it. */
    public Place awaitPlace(BranchScope scope, boolean keepsConnection) {
        return hasEnded(scope.transaction()) || ended.isAborted(scope)
                ? Place.NONE
                : admission.enter(scope, keepsConnection);
    }

    /** Refuses a call whose abort order has overtaken it. No further order would end its branch, only an inquiry. */
    public void requireNotAborted(BranchScope scope) {
        if (ended.isAborted(scope)) {
            throw new BranchRefusedException(scope.transaction(), ABORTED + ", and this work came too late");
        }
    }

    /** Whether a held transaction of this global one has ended here, so that it cannot begin another. */
    public boolean hasEnded(TransactionId transaction) {
        return ended.hasEnded(transaction);
    }

    DeferredCallbacks callbacks() {
        return callbacks;
    }

    String sessionMark() {
        return sessionMark;
    }

    /** Shortens the instance id to fit a mark. Keeps the end, where process incarnations differ. */
    public static String sessionMark(String instance) {
        return instance.substring(Math.max(0, instance.length() - ConversationSql.MARK_LENGTH))
                .replaceAll("[^A-Za-z0-9._-]", "?");
    }

    /** Whether the mark of a held session identifies this instance. */
    public static boolean isSessionMarkOf(String mark, String instance) {
        return mark.equals(sessionMark(instance));
    }

    /** Whether this instance holds a branch of this transaction open. */
    public boolean holds(TransactionId transaction) {
        return open.containsKey(transaction);
    }

    public boolean holdsAny() {
        return !open.isEmpty();
    }

    public int branchCount(TransactionId transaction) {
        return branchesOf(transaction).size();
    }

    /** Whether it holds one that statements on this connection would join. */
    public boolean holds(TransactionId transaction, ApplicationConnection connection) throws SQLException {
        return holds(transaction) && find(transaction, connection.profile(transaction)) != null;
    }

    /** Inspects the connection of the held transaction with this profile, or {@code own} if there is none. */
    public <T extends @Nullable Object, E extends Throwable> T inspect(
            TransactionId transaction, SessionProfile profile, Connection own, Inspection<T, E> inspection) throws E {
        HeldTransaction held = find(transaction, profile);
        return held == null ? inspection.apply(own) : held.inspect(own, inspection);
    }

    /** A transaction has one branch for each profile that it uses in the database. */
    private List<HeldTransaction> branchesOf(TransactionId transaction) {
        return open.getOrDefault(transaction, List.of());
    }

    private @Nullable HeldTransaction find(TransactionId transaction, SessionProfile profile) {
        return find(transaction, held -> held.session().profile().hasSameTenant(profile));
    }

    private @Nullable HeldTransaction find(TransactionId transaction, Predicate<HeldTransaction> condition) {
        for (HeldTransaction held : branchesOf(transaction)) {
            if (condition.test(held)) {
                return held;
            }
        }
        return null;
    }

    /** Requires the lock. */
    private void changeBranches(TransactionId transaction, Consumer<List<HeldTransaction>> change) {
        List<HeldTransaction> branches = new ArrayList<>(branchesOf(transaction));
        change.accept(branches);
        open.compute(transaction, (id, former) -> branches.isEmpty() ? null : List.copyOf(branches));
    }

    /**
     * Begins the work of a local transaction in this scope, and returns when that work has access.
     *
     * @param factory creates a new branch on the application's connection
     */
    public HeldWork begin(
            BranchScope scope, @Nullable String tag, ApplicationConnection applicationConnection, BranchFactory factory)
            throws SQLException {
        if (applicationConnection.session().modified() && holds(scope.transaction())) {
            throw Refusals.sessionChangedBySql(scope.transaction());
        }
        SessionProfile profile = holds(scope.transaction()) || hasEnded(scope.transaction())
                ? applicationConnection.profile(scope.transaction())
                : applicationConnection.profileBeforeHolding(scope.transaction(), sessionMark, scope.timeLeft());
        HeldWork.Kind kind = kindOf(applicationConnection);
        while (true) {
            HeldTransaction held;
            boolean isNew = false;
            synchronized (this) {
                held = findOpen(scope, profile);
                if (held == null) {
                    held = create(scope, applicationConnection, profile, factory);
                    isNew = true;
                }
            }
            if (isNew) {
                return beginFirst(scope, held, applicationConnection, kind);
            }
            held.checkSagaTurn(scope);
            held.session().checkIsolation(scope, applicationConnection.requestedIsolation(), profile);
            applicationConnection.returnToPool();
            HeldWork work = new HeldWork(scope, BranchTransaction.assignId(scope.branches(), tag), held, kind);
            try {
                held.begin(work);
                return work;
            } catch (SQLException | RuntimeException e) {
                if (!held.isRestartable()) {
                    scope.branches().local().recordVote(work.id(), Vote.REFUSED);
                    throw e;
                }
                // The call that began the held transaction rolled it back while this work waited, so no work is lost.
                scope.branches().local().recordRollback(work.id(), NOT_BEGUN);
            }
        }
    }

    /**
     * Returns the open held transaction, if any. If it has ended without losing work, waits until its connection is
     * released.
     */
    private @Nullable HeldTransaction findOpen(BranchScope scope, SessionProfile profile) {
        HeldTransaction held = find(scope.transaction(), profile);
        while (held != null && held.isRestartable()) {
            long remaining = scope.timeLeft().toMillis();
            try {
                if (remaining > 0) {
                    wait(remaining);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                remaining = 0;
            }
            if (remaining <= 0) {
                throw new BranchRefusedException(scope.transaction(), "it has timed out");
            }
            held = find(scope.transaction(), profile);
        }
        return held;
    }

    /** Begins the first unit of work. The application gives up the connection here, even if this fails. */
    private static HeldWork beginFirst(
            BranchScope scope, HeldTransaction held, ApplicationConnection applicationConnection, HeldWork.Kind kind)
            throws SQLException {
        HeldWork work = new HeldWork(scope, held.key().branch(), held, kind);
        try {
            applicationConnection.transferOwnership();
            held.begin(work);
        } catch (SQLException | RuntimeException e) {
            held.abort("it could not be started: " + FailureSummary.of(e));
            scope.branches().local().recordVote(work.id(), Vote.REFUSED);
            throw e;
        }
        return work;
    }

    private static HeldWork.Kind kindOf(ApplicationConnection connection) throws SQLException {
        if (connection.isSingleStatement()) {
            return HeldWork.Kind.STATEMENT;
        }
        return connection.isDeclaredReadOnly() ? HeldWork.Kind.READ_ONLY_TRANSACTION : HeldWork.Kind.TRANSACTION;
    }

    /** Begins a branch. */
    @FunctionalInterface
    public interface BranchFactory {
        BranchTransaction create() throws SQLException;
    }

    private HeldTransaction create(
            BranchScope scope,
            ApplicationConnection applicationConnection,
            SessionProfile profile,
            BranchFactory factory)
            throws SQLException {
        Place place = tryTakePlace(scope).orElseThrow(() -> admission.full(scope, "this one has no place"));
        HeldTransaction held;
        try {
            held = newHeld(scope, applicationConnection, profile, factory);
        } catch (SQLException | RuntimeException | Error e) {
            place.close();
            throw e;
        }
        places.put(held, place);
        changeBranches(scope.transaction(), branches -> branches.add(held));
        held.setTimer(scheduler.schedule(
                () -> startRollback(() -> held.abort("it timed out")),
                scope.timeLeft().toMillis(),
                TimeUnit.MILLISECONDS));
        held.transaction().openBranch().setVictimHandler(cycle -> {
            DeadlockVictims.mark(scope, cycle);
            startRollback(() -> held.abortAsVictim(cycle));
        });
        return held;
    }

    /** Each rollback has its own thread, because at a lost host it takes seconds. */
    private static void startRollback(Runnable rollback) {
        DaemonThreads.start("concordat-rollback", rollback);
    }

    private HeldTransaction newHeld(
            BranchScope scope,
            ApplicationConnection applicationConnection,
            SessionProfile profile,
            BranchFactory factory)
            throws SQLException {
        int ordinal = branchesOf(scope.transaction()).stream()
                .mapToInt(held -> held.session().ordinal() + 1)
                .max()
                .orElse(0);
        HeldSession session = HeldSession.of(applicationConnection, profile, ordinal);
        BorrowedConnection connection = applicationConnection.borrowed();
        BranchTransaction branchTransaction = factory.create();
        HeldTransaction held = new HeldTransaction(
                this, branchTransaction, new HeldConnection(branchTransaction, connection, session), scope.timeLeft());
        held.variables().begin(applicationConnection.variableValues());
        return held;
    }

    /** Unregisters an ended transaction. Later calls are refused, unless it was abandoned. */
    void onEnd(HeldTransaction held, @Nullable Vote vote, List<BranchKey> deferred, HeldState.Ended end) {
        // Record the result first: a thread that no longer finds the transaction must find its result.
        ended.recordEnd(held.key(), end);
        if (vote != null && vote != Vote.REFUSED) {
            ended.recordVote(held.key(), held.withReceipts(vote), deferred);
        }
        synchronized (this) {
            changeBranches(held.key().transaction(), branches -> branches.remove(held));
            notifyAll();
        }
        // The timer is set under the lock, after the transaction has become visible.
        held.cancelTimer();
        Optional.ofNullable(places.remove(held)).ifPresent(Place::close);
        if (vote == null || vote == Vote.REFUSED) {
            deferred.forEach(workKey -> callbacks.fire(workKey, false));
        } else if (vote == Vote.READ_ONLY) {
            deferred.forEach(workKey -> callbacks.fire(workKey, true));
        }
        LOG.debug(
                "A transaction is no longer held open, transaction={}, branch={}, vote={}, reason={}",
                held.key().transaction(),
                held.key().branch(),
                vote,
                end.reason());
    }

    private Optional<HeldTransaction> find(BranchKey key) {
        return Optional.ofNullable(find(key.transaction(), held -> held.key().equals(key)));
    }

    /** Whether this branch is or was held here. */
    public boolean contains(BranchKey key) {
        return find(key).isPresent() || ended.vote(key).isPresent() || ended.isStopped(key);
    }

    /** Returns the vote of the branch that is or was held under this key; empty if there is none. */
    public Optional<VoteOutcome> vote(BranchKey key) {
        if (ended.isStopped(key)) {
            // A refusal would look permanent. Without a vote, the coordinators find the instance gone.
            throw new IllegalStateException("no vote is given, because " + HeldState.Stopped.REASON);
        }
        Optional<HeldTransaction> held = find(key);
        return held.isPresent() ? Optional.of(held.get().voteOnRequest()) : ended.vote(key);
    }

    /** Rolls back the branch if it is still held open, which is the only option after the decision. */
    public void abortIfHeld(BranchKey key, String reason) {
        find(key).ifPresent(held -> held.abort(reason));
    }

    /** Rolls back the branches of an aborted transaction, and refuses its calls from now on, including those that wait for a place. */
    public void abortAll(TransactionId transaction, String reason) {
        // Under the lock, so that create either sees the reason or has made its branch visible.
        synchronized (this) {
            ended.recordAbort(transaction, reason);
        }
        branchesOf(transaction).forEach(held -> held.abort(reason));
    }

    /**
     * Records an abort order. That of a lost call names only the call, so the held branches whose ids extend it, as with a
     * database's tag, are rolled back too.
     */
    public void onAbortOrder(BranchKey key) {
        // Under the lock, so that create either sees the order or has made its branch visible.
        synchronized (this) {
            ended.recordAbortOrder(key);
        }
        branchesOf(key.transaction()).stream()
                .filter(held ->
                        held.key().branch().value().startsWith(key.branch().value() + "."))
                .forEach(held -> held.abort(ABORTED));
    }

    /** Frees the places and connections of the transactions whose server this primary has replaced. */
    public void abandonLostTo(DatabaseIdentity primary) {
        all().stream().filter(held -> held.transaction().isLostTo(primary)).forEach(HeldTransaction::abandon);
    }

    /** Runs the deferred callbacks of the branch's calls after the decision has been executed. */
    public void fireCallbacks(BranchKey key, boolean committed) {
        ended.fireCallbacks(key, committed);
    }

    /** Whether callbacks of its calls wait for its outcome. */
    public boolean hasPendingCallbacks(BranchKey key) {
        return ended.hasPendingCallbacks(key);
    }

    /** Lists the held branches that wait for a vote, so that an inquiry can find out whether they are decided. */
    public List<PreparedBranch> awaitingVote() {
        return all().stream()
                .map(held -> new PreparedBranch(held.key(), held.age(), WaitingBranch.NOT_PREPARED))
                .toList();
    }

    private synchronized List<HeldTransaction> all() {
        return open.values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(held -> held.key().transaction()))
                .toList();
    }

    /** Rejects new transactions, waits up to {@code timeout} for the open ones, and rolls back those that remain. */
    public void drain(Duration timeout) {
        admission.drain(timeout);
        List<HeldTransaction> unfinished = all().stream()
                .filter(held -> admission.isOverdue(held.key().transaction()))
                .toList();
        if (!unfinished.isEmpty()) {
            LOG.warn(
                    "Rolling back held transactions because this instance is shutting down, count={}, branches={}",
                    unfinished.size(),
                    unfinished);
        }
        unfinished.forEach(HeldTransaction::stop);
    }

    /** Accepts new transactions again, after a stop that was not followed by a shutdown. */
    public void resume() {
        ended.forgetStopped();
        admission.resume();
    }

    @Override
    public void close() {
        all().forEach(HeldTransaction::stop);
        scheduler.shutdownNow();
    }
}
