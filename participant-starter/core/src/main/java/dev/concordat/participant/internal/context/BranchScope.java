package dev.concordat.participant.internal.context;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.BranchClusterCheck;
import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.participant.internal.branch.OwningCluster;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionId;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The context of the global transaction that a thread works in. It holds the branch registry, the tasks that were
 * propagated to other threads, and the deadline on this machine's monotonic clock.
 */
public final class BranchScope {

    /** The key of the scope in Reactor's context. */
    public static final String CONTEXT_KEY = "dev.concordat.global-transaction";

    private static final int MAX_LISTED_TASKS = 5;

    /** The id of a read-only scope, whose caller does not disclose the real one. */
    private static final TransactionId UNDISCLOSED = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);

    private final TransactionId transaction;
    private final BranchRegistry registry;
    private final LongSupplier nanos;
    private final long deadline;
    private final PrepareMode prepareMode;
    private final boolean readOnly;
    private final OwningCluster cluster;
    private final BranchClusterCheck clusterCheck;
    private final HeldEnlistments enlistments = new HeldEnlistments();
    private final AtomicReference<@Nullable String> hint = new AtomicReference<>();
    private final OpenTasks tasks = new OpenTasks();
    private final WeakReference<BranchScope> weakReference = new WeakReference<>(this);
    private volatile @Nullable OnePhaseCommit onePhase;
    private volatile boolean hasRead;
    private volatile TransactionLocks locks = TransactionLocks.UNAVAILABLE;
    private volatile boolean lockedByCaller;
    private volatile @Nullable SagaContext saga;
    private volatile @Nullable SnapshotHeader snapshot;

    /** Creates a scope whose participants prepare when their calls return. */
    public BranchScope(TransactionId transaction, BranchRegistry registry, Duration timeLeft, LongSupplier nanos) {
        this(transaction, registry, timeLeft, nanos, PrepareMode.ON_RETURN);
    }

    /** Creates a scope that times out after {@code timeLeft}; {@code nanos} is a monotonic clock. */
    public BranchScope(
            TransactionId transaction,
            BranchRegistry registry,
            Duration timeLeft,
            LongSupplier nanos,
            PrepareMode prepareMode) {
        this(transaction, registry, timeLeft, nanos, prepareMode, OwningCluster.STANDARD);
    }

    /** Creates the scope of a transaction that the given cluster decides. */
    public BranchScope(
            TransactionId transaction,
            BranchRegistry registry,
            Duration timeLeft,
            LongSupplier nanos,
            PrepareMode prepareMode,
            OwningCluster cluster) {
        this(transaction, registry, timeLeft, nanos, prepareMode, cluster, false);
    }

    private BranchScope(
            TransactionId transaction,
            BranchRegistry registry,
            Duration timeLeft,
            LongSupplier nanos,
            PrepareMode prepareMode,
            OwningCluster cluster,
            boolean readOnly) {
        this.readOnly = readOnly;
        this.cluster = cluster;
        this.clusterCheck = new BranchClusterCheck(cluster);
        this.transaction = transaction;
        this.registry = registry;
        this.nanos = nanos;
        this.deadline = nanos.getAsLong() + timeLeft.toNanos();
        this.prepareMode = prepareMode;
        registry.setOpenListener(ContextSnapshot::markCurrentTaskParticipating);
    }

    /**
     * Creates the scope of a call that was made during a global transaction but is not enlisted in it. The scope is
     * propagated like any other, opens no branch, and rejects every write that would have been one.
     */
    public static BranchScope readOnly(Duration timeLeft, LongSupplier nanos) {
        // Neither name is ever sent or stored.
        BranchRegistry registry = BranchRegistry.ofCall(new BranchId("0"), new ParticipantName("unlisted"));
        return new BranchScope(
                UNDISCLOSED, registry, timeLeft, nanos, PrepareMode.ON_RETURN, OwningCluster.STANDARD, true);
    }

    /** Creates the read-only scope of a consistent read, whose statements and calls must all use this snapshot. */
    public static BranchScope ofSnapshot(SnapshotHeader snapshot, LongSupplier nanos) {
        BranchScope scope = readOnly(snapshot.timeLeft(), nanos);
        scope.snapshot = snapshot;
        return scope;
    }

    /** Returns the snapshot if this is the scope of a consistent read. */
    public Optional<SnapshotHeader> snapshot() {
        return Optional.ofNullable(snapshot);
    }

    /** Returns the scope that is bound to the current thread, if any. */
    public static Optional<BranchScope> current() {
        return Optional.ofNullable(ThreadBinding.currentScope());
    }

    /**
     * Returns the scope in which this unbound thread was started, as long as that scope is open. The thread's writes
     * and calls would silently run outside that transaction. This check is cheap.
     */
    public static Optional<BranchScope> strayThreadOrigin() {
        if (ThreadBinding.currentScope() != null) {
            return Optional.empty();
        }
        WeakReference<BranchScope> origin = ThreadBinding.origin();
        BranchScope scope = origin == null ? null : origin.get();
        return scope == null || scope.registry.isSealed() ? Optional.empty() : Optional.of(scope);
    }

    /** Whether this scope was created by {@link #readOnly}. */
    public boolean isReadOnly() {
        return readOnly;
    }

    /** Records that a read-only scope was used for a local transaction or a call. */
    public void markRead() {
        hasRead = true;
    }

    /** Whether a local transaction or a call has run in this scope. */
    public boolean wasUsed() {
        return hasRead || !registry.isEmpty();
    }

    /** Explains to the operator of the called service why a read-only scope rejected a write. */
    public static String explainRejection(String description) {
        return "this call is read-only, but " + description
                + ". It was made during a global transaction by a service that"
                + " does not list the called host. At that service, add the host to concordat.propagation.hosts. Adding"
                + " it to concordat.propagation.excluded-hosts instead gives up atomicity: its writes stay when the"
                + " transaction aborts";
    }

    /** Returns the transaction id. */
    public TransactionId transaction() {
        return transaction;
    }

    /** Returns the cluster that decides the transaction. */
    public OwningCluster cluster() {
        return cluster;
    }

    /** Returns the check of the cluster in branch lists. */
    public BranchClusterCheck clusterCheck() {
        return clusterCheck;
    }

    /** Returns the key of one of this transaction's branches. */
    public BranchKey key(BranchId branch) {
        return cluster.key(transaction, branch);
    }

    /** Returns the registry of this scope's branches. */
    public BranchRegistry branches() {
        return registry;
    }

    /** Returns the time until the deadline, never negative. */
    public Duration timeLeft() {
        return Duration.ofNanos(Math.max(0, deadline - nanos.getAsLong()));
    }

    /** Makes this the scope of a saga, before any work runs in it. */
    public void setSaga(SagaContext context) {
        saga = context;
    }

    /** Returns the saga; empty for any other transaction. */
    public Optional<SagaContext> saga() {
        return Optional.ofNullable(saga);
    }

    /** Sets where this scope acquires locks. */
    public void useLocks(TransactionLocks source) {
        locks = source;
    }

    void acquireLocks(List<String> names, @Nullable Duration maxWait) {
        locks.acquire(this, names, maxWait);
        registry.markLocked();
    }

    /** Records that the transaction held a lock when this call began. */
    public void markLockedByCaller() {
        lockedByCaller = true;
    }

    /** Whether the transaction has acquired a lock: in this scope, in a call that has returned to it, or before its own call. */
    public boolean hasLocked() {
        return lockedByCaller || registry.hasLocked();
    }

    /** Lets this initiator's transaction commit in one phase if it qualifies. */
    public void allowOnePhase(OnePhaseCommit commit) {
        onePhase = commit;
    }

    /** Returns the state of the one-phase commit; empty if the transaction always takes two phases. */
    public Optional<OnePhaseCommit> onePhase() {
        return Optional.ofNullable(onePhase);
    }

    /** Returns when participants prepare. */
    public PrepareMode prepareMode() {
        return prepareMode;
    }

    /** Records that this scope is enlisted in a held local transaction, until {@link #endEnlistments}. */
    public void addEnlistment(HeldEnlistment enlistment) {
        enlistments.add(enlistment);
    }

    /**
     * Ends all enlistments in held local transactions, prepares those transactions and returns their votes. For use by
     * the initiator.
     */
    public List<HeldEnlistment.VoteResult> prepareEnlistments() {
        return enlistments.prepareAll();
    }

    /** Ends all enlistments in held local transactions, in reverse order. */
    public void endEnlistments(HeldEnlistment.Outcome outcome) {
        enlistments.endAll(outcome);
    }

    /** Binds this scope to the current thread. Closing the result restores the previous binding. */
    public Binding bind() {
        return ThreadBinding.push(this, weakReference, null);
    }

    /** Unbinds the current thread from any scope until the result is closed. */
    public static Binding bindNone() {
        return ThreadBinding.push(null, null, null);
    }

    WeakReference<BranchScope> weakReference() {
        return weakReference;
    }

    OpenTasks tasks() {
        return tasks;
    }

    /** Returns whether this scope was ever propagated to a task on another thread. */
    public boolean wasPropagated() {
        return tasks.wasUsed();
    }

    /**
     * Waits until the deadline for the tasks that this scope was propagated to, and accepts no further tasks. An
     * unfinished task could still write, so it makes the transaction rollback-only. Call this with the thread unbound,
     * before the branch registry is sealed.
     */
    public void awaitTasks() {
        List<ContextSnapshot> unfinished = tasks.await(() -> deadline - nanos.getAsLong());
        if (!unfinished.isEmpty()) {
            String descriptions = unfinished.stream()
                    .limit(MAX_LISTED_TASKS)
                    .map(ContextSnapshot::describe)
                    .collect(Collectors.joining(", "));
            registry.setRollbackOnly(
                    "unfinished-work",
                    "tasks on other threads were still running when the transaction timed out (" + unfinished.size()
                            + " in total): " + descriptions
                            + ". Wait for them before the method returns, raise the transaction's timeout, or"
                            + " give up atomicity for that work with GlobalTransactionContext.outside(...)");
        }
    }

    /** Records a hint that helps to explain a failure of this transaction. It replaces the previous hint. */
    public void setHint(String text) {
        hint.set(text);
    }

    /** Returns the most recent hint. */
    public Optional<String> hint() {
        return Optional.ofNullable(hint.get());
    }

    /**
     * Binds the given scope, or none, for a library that sets and restores contexts in pairs, such as Micrometer's
     * context propagation. The thread's work in between is tracked as a propagated task.
     */
    public static void adopt(@Nullable BranchScope scope) {
        ThreadBinding.adopt(scope);
    }

    /** One entry in a thread's stack of bound scopes. Close it on the thread that created it. */
    public interface Binding extends AutoCloseable {
        @Override
        void close();
    }
}
