package dev.concordat.participant.internal.transaction.guard;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.detection.RunningTask;
import dev.concordat.participant.internal.detection.RunningTasks;
import dev.concordat.participant.internal.detection.TaskDeclaration;
import dev.concordat.participant.internal.support.Recommended;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Handover;
import dev.concordat.participant.internal.transaction.context.OpenScopes;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * Handles the writes and calls of tasks that were submitted without a transaction context, and so may have left a global
 * transaction. Strict mode rejects them. Otherwise they are counted, and logged once per call site, while a global
 * transaction is open in the process. Thread-safe.
 */
public final class ContextlessWork {

    private static final Logger LOG = LoggerFactory.getLogger(ContextlessWork.class);
    public static final String REMEDY =
            "Submit the task with GlobalTransactionContext.wrap(...) or to a Spring executor"
                    + " bean, so that it joins its caller's transaction, or opt out by wrapping the task in GlobalTransactionContext.outside(...)";

    private final StrictMode mode;
    private final boolean reactorPropagates;
    private final CallSites sites;
    private final WarnOnce warned = new WarnOnce();
    private final LongAdder count = new LongAdder();

    /** {@code reactorPropagates} is whether Reactor's threads get the context of their subscriber. */
    public ContextlessWork(StrictMode mode, boolean reactorPropagates, CallSites sites) {
        this.mode = mode;
        this.reactorPropagates = reactorPropagates;
        this.sites = sites;
    }

    /** Returns an instance with the default settings. */
    public static ContextlessWork lenient() {
        return new ContextlessWork(StrictMode.OFF, true, new CallSites(List.of()));
    }

    public CallSites callSites() {
        return sites;
    }

    public boolean isStrict() {
        return mode.strict();
    }

    /** Whether the current thread needs the more expensive check of {@link #isDetected}. */
    public boolean isPossible() {
        return (isStrict() || OpenScopes.isAnyOpen()) && !ThreadBinding.hasContext();
    }

    /** Whether the current thread's writes and calls are to be reported. In strict mode, its reads fail a consistent read. */
    public boolean isDetected() {
        boolean detected = isPossible() && Handover.lacksContext(reactorPropagates);
        if (detected && isStrict()) {
            SnapshotGuard.failSubmitters();
        }
        return detected;
    }

    /** Whether strict mode is off, and would reject the current thread's writes. It would turn Reactor's propagation on. */
    public boolean wouldBeRejected() {
        return !isStrict() && Handover.lacksContext(true);
    }

    /** Checks work that is about to run without a scope; {@code work} describes it, such as "a write". */
    public void check(String work) {
        Guards.WRITES.rejectStrayThread();
        if (isDetected()) {
            report(work, null);
        }
    }

    /**
     * Checks a transaction that begins because the thread has none. Pools may run transactions of their own, so it is
     * rejected only if an open transaction is executing the code that declares the task. Finding that out pauses other
     * threads, so only strict mode does it.
     *
     * @return whether the transaction may begin in a submitted task
     */
    public boolean checkBegin() {
        Guards.WRITES.rejectStrayThread();
        if (!isStrict()) {
            return true;
        }
        // A cached result could hide a parallel stream, whose other parts would then be rejected.
        RunningTask task = RunningTasks.inspect();
        TaskDeclaration declaration = task.declaration();
        if (declaration == null || !task.source().isSubmitted()) {
            return false;
        }
        // Tasks that each begin a transaction execute each other's declaration, but have not submitted each other.
        if (!ThreadBinding.hasContext()
                && !OpenScopes.submittersOf(declaration, BranchScope::beganInOwnWork)
                        .isEmpty()) {
            report("a separate global transaction", null);
        }
        return true;
    }

    /** Logs the call site once, and throws in strict mode. That exception may end in a future that is never read. */
    public void report(String work, @Nullable Throwable cause) {
        count.increment();
        String site = sites.find();
        String thread = Thread.currentThread().getName();
        if (warned.tryAcquire(site)) {
            warn(work, site, thread);
        }
        if (isStrict()) {
            IllegalTransactionStateException rejected = new IllegalTransactionStateException(
                    "concordat.strict=true rejects " + work + " at " + site + ", because thread '" + thread
                            + "' runs a task without a transaction context, which an abort could not undo. " + REMEDY);
            if (cause != null) {
                rejected.addSuppressed(cause);
            }
            throw rejected;
        }
    }

    private void warn(String work, String site, String thread) {
        if (isStrict()) {
            LOG.warn(
                    "Rejected the work of a task that has no transaction context, work={}, at={}, thread={}",
                    work,
                    site,
                    thread);
        } else {
            LOG.warn(
                    "A task without a transaction context ran while a global transaction was open. If that"
                            + " transaction submitted it, its work is not atomic. " + REMEDY
                            + ". " + Recommended.STRICT + " rejects such work, work={}, at={}, thread={}",
                    work,
                    site,
                    thread);
        }
    }

    /** Returns how many writes and calls were logged or rejected. */
    public long count() {
        return count.sum();
    }
}
