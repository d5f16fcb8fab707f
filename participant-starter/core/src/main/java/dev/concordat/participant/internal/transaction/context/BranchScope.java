package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.BranchClusterCheck;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.branch.TransactionOrigin;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.Origin;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The context of the global transaction that a thread works in: its id, its settings and its deadline on this machine's
 * monotonic clock. It holds the objects that track the branches, tasks and enlistments, and the state of features.
 */
public final class BranchScope {

    /** The key of the scope in Reactor's context. */
    public static final String CONTEXT_KEY = "dev.concordat.global-transaction";

    /** The id of a read-only scope, whose caller does not disclose the real one. */
    private static final TransactionId UNDISCLOSED = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);

    private final TransactionId transaction;
    private final BranchRegistry registry;
    private final LongSupplier nanos;
    private final long deadline;
    private final TransactionRules rules;
    private final boolean readOnly;
    private final OwningCluster cluster;
    private final BranchClusterCheck clusterCheck;
    private final HeldEnlistments enlistments = new HeldEnlistments();
    private final LoadedEntities loadedEntities = new LoadedEntities();
    private final AtomicReference<@Nullable String> failureHint = new AtomicReference<>();
    private final FailureNotes failures = new FailureNotes();
    private final ScopeConflicts conflicts = new ScopeConflicts(this);
    private final OpenTasks tasks;
    private final KnownHolders holders;
    private final MissedWork missedWork;
    private final Duration timeout;
    private final UndeclaredExceptions undeclaredExceptions = new UndeclaredExceptions();
    private final ScopeCompletion completion = new ScopeCompletion();
    private final PendingCallbacks pendingCallbacks = new PendingCallbacks();
    private final List<ScopeExtension> extensions = new CopyOnWriteArrayList<>();
    private final ThreadOrigin origin = new ThreadOrigin(new WeakReference<>(this), null);
    private volatile ScopePolicy policy = ScopePolicy.DEFAULT;
    private volatile TransactionOrigin begunBy = TransactionOrigin.UNKNOWN;
    private volatile @Nullable String label;
    private volatile boolean beganInOwnWork;
    private volatile boolean hasRead;
    private volatile @Nullable SnapshotHeader snapshot;

    /** Creates the scope of a transaction that the given cluster decides. */
    public BranchScope(
            TransactionId transaction,
            BranchRegistry registry,
            Duration timeLeft,
            LongSupplier nanos,
            TransactionRules rules,
            OwningCluster cluster) {
        this(transaction, registry, timeLeft, nanos, rules, cluster, false);
    }

    private BranchScope(
            TransactionId transaction,
            BranchRegistry registry,
            Duration timeLeft,
            LongSupplier nanos,
            TransactionRules rules,
            OwningCluster cluster,
            boolean readOnly) {
        this.readOnly = readOnly;
        this.cluster = cluster;
        this.clusterCheck = new BranchClusterCheck(cluster);
        this.transaction = transaction;
        this.registry = registry;
        this.nanos = nanos;
        this.deadline = nanos.getAsLong() + timeLeft.toNanos();
        this.timeout = timeLeft;
        this.rules = rules;
        this.missedWork = new MissedWork(
                registry,
                () -> rules.singleTransaction() || SagaContext.of(this).isPresent());
        this.holders = new KnownHolders(registry, rules);
        this.tasks = new OpenTasks(registry, missedWork, this::nanosToDeadline);
        registry.setOpenListener(branch -> CapturedContext.onOpen(this, branch));
    }

    /**
     * Creates the scope of a call that was made during a global transaction but is not enlisted in it. The scope is
     * propagated like any other, opens no branch, and rejects every write that would have been one.
     */
    public static BranchScope readOnly(Duration timeLeft, LongSupplier nanos) {
        // Neither name is ever sent or stored.
        BranchRegistry registry = BranchRegistry.ofCall(new BranchId("0"), new ParticipantName("unlisted"));
        return new BranchScope(
                UNDISCLOSED,
                registry,
                timeLeft,
                nanos,
                new TransactionRules(false, PrepareMode.ON_RETURN),
                OwningCluster.STANDARD,
                true);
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
        return Duration.ofNanos(Math.max(0, nanosToDeadline()));
    }

    private long nanosToDeadline() {
        return deadline - nanos.getAsLong();
    }

    /** Returns the time that this scope had at its start. */
    public Duration timeout() {
        return timeout;
    }

    /** Returns the time since this scope began. */
    public Duration age() {
        return timeout.minusNanos(nanosToDeadline());
    }

    /** Returns the service and the method that began the transaction. */
    public TransactionOrigin begunBy() {
        return begunBy;
    }

    /** Returns the origin with the label, which only the initiator has, for the coordinators' record; null if it is unknown. */
    public @Nullable Origin recordedOrigin() {
        Origin wire = begunBy.toWire();
        return wire == null || label == null ? wire : wire.withLabel(label);
    }

    public void setLabel(@Nullable String businessKey) {
        label = businessKey;
    }

    public void setBegunBy(TransactionOrigin initiator) {
        begunBy = initiator;
    }

    /** Adds the state of a feature. It misses the events that have already occurred. */
    public void extend(ScopeExtension extension) {
        extensions.add(extension);
    }

    /** Returns the extensions in the order of their features. */
    public Iterable<ScopeExtension> extensions() {
        return extensions;
    }

    public <X extends ScopeExtension> Optional<X> extension(Class<X> type) {
        for (ScopeExtension extension : extensions) {
            if (type.isInstance(extension)) {
                return Optional.of(type.cast(extension));
            }
        }
        return Optional.empty();
    }

    /** Returns when participants prepare. */
    public PrepareMode prepareMode() {
        return rules.prepareMode();
    }

    /** Whether local transactions may be held open, on a connection that other calls have used before. */
    public boolean isConversation() {
        return prepareMode() == PrepareMode.ON_REQUEST;
    }

    /** Returns the rules that the initiator has chosen. */
    public TransactionRules rules() {
        return rules;
    }

    /** Binds this scope to the current thread. Closing the result restores the previous binding. */
    public Binding bind() {
        PlainRequest.onGlobalTransaction();
        return ThreadBinding.push(this, null);
    }

    /** Unbinds the current thread from any scope until the result is closed. */
    public static Binding bindNone() {
        return ThreadBinding.push(null, null);
    }

    ThreadOrigin origin() {
        return origin;
    }

    /**
     * Sets the application context's settings, before any work runs in this scope.
     *
     * @param inSubmittedTask whether a task of a pool or client may have begun the transaction
     */
    public void setPolicy(ScopePolicy settings, boolean inSubmittedTask) {
        policy = settings;
        beganInOwnWork = !inSubmittedTask;
    }

    public ScopePolicy policy() {
        return policy;
    }

    /** Whether this transaction is known not to have begun in a task of a pool or client. */
    public boolean beganInOwnWork() {
        return beganInOwnWork;
    }

    /** Returns the tasks on other threads that this scope was propagated to. */
    public OpenTasks tasks() {
        return tasks;
    }

    /** Returns the record of refused work and of failed and abandoned tasks. */
    public MissedWork missedWork() {
        return missedWork;
    }

    public UndeclaredExceptions undeclaredExceptions() {
        return undeclaredExceptions;
    }

    /** Returns this scope's enlistments in held local transactions. */
    public HeldEnlistments enlistments() {
        return enlistments;
    }

    public LoadedEntities loadedEntities() {
        return loadedEntities;
    }

    /** Returns where the transaction holds connections. */
    public KnownHolders holders() {
        return holders;
    }

    /** Returns the signal of this scope's end. */
    public ScopeCompletion completion() {
        return completion;
    }

    public PendingCallbacks pendingCallbacks() {
        return pendingCallbacks;
    }

    public FailureNotes failures() {
        return failures;
    }

    public ScopeConflicts conflicts() {
        return conflicts;
    }

    /** Records a hint that helps to explain a failure of this transaction. It replaces the previous hint. */
    public void setFailureHint(String text) {
        failureHint.set(text);
    }

    /** Returns the most recent hint. */
    public Optional<String> failureHint() {
        return Optional.ofNullable(failureHint.get());
    }

    /** Undoes a change to a thread's context, such as a bound scope. Close it on the thread that created it. */
    public interface Binding extends AutoCloseable {
        @Override
        void close();
    }
}
