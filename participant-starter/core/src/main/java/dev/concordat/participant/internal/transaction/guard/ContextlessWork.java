package dev.concordat.participant.internal.transaction.guard;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.detection.RunningTask;
import dev.concordat.participant.internal.detection.RunningTasks;
import dev.concordat.participant.internal.detection.TaskDeclaration;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Handover;
import dev.concordat.participant.internal.transaction.context.OpenScopes;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.util.function.SingletonSupplier;

/**
 * Handles the writes and calls of tasks that were submitted without a transaction context, and so may have left a global
 * transaction. Thread-safe.
 */
public final class ContextlessWork {

    /** The values of {@code concordat.threads.contextless-work}. */
    public enum Mode {
        /** The work fails. */
        REJECT,
        /** The work runs. While a global transaction is open in the process, it is counted, and logged once per call site. */
        WARN
    }

    private static final Logger LOG = LoggerFactory.getLogger(ContextlessWork.class);
    public static final String REMEDY =
            "Submit the task with GlobalTransactionContext.wrap(...) or to a Spring executor"
                    + " bean, so that it joins its caller's transaction, or opt out by wrapping the task in GlobalTransactionContext.outside(...)";

    /** Joining the transaction would not be enough, because it rejects these sends too. */
    private static final String DIRECT_SEND_REMEDY =
            "Send through a template bean in a task that is submitted with GlobalTransactionContext.wrap(...),"
                    + " or opt out by wrapping the task in GlobalTransactionContext.outside(...)";

    private final Mode mode;
    private final boolean reactorPropagates;
    private final CallSites sites;
    private final WarnOnce warned = new WarnOnce();
    private final LongAdder count = new LongAdder();

    /** {@code reactorPropagates} is whether Reactor's threads get the context of their subscriber. */
    public ContextlessWork(Mode mode, boolean reactorPropagates, CallSites sites) {
        this.mode = mode;
        this.reactorPropagates = reactorPropagates;
        this.sites = sites;
    }

    /** Returns an instance with the default settings. */
    public static ContextlessWork rejecting() {
        return new ContextlessWork(Mode.REJECT, true, new CallSites(List.of()));
    }

    /** Looks the bean up on first use, so that post-processors need not depend on it. */
    public static Supplier<ContextlessWork> lazilyFrom(BeanFactory beans) {
        return SingletonSupplier.of(
                () -> beans.getBeanProvider(ContextlessWork.class).getIfAvailable(ContextlessWork::rejecting))::obtain;
    }

    public CallSites callSites() {
        return sites;
    }

    public boolean rejects() {
        return mode == Mode.REJECT;
    }

    /** Whether the current thread needs the more expensive check of {@link #isDetected}. */
    public boolean isPossible() {
        return (rejects() || OpenScopes.isAnyOpen()) && !ThreadBinding.hasContext();
    }

    /** Whether the current thread's writes and calls are to be reported. If they are rejected, its reads fail a consistent read. */
    public boolean isDetected() {
        boolean detected = isPossible() && Handover.lacksContext(reactorPropagates);
        if (detected && rejects()) {
            SnapshotGuard.failSubmitters();
        }
        return detected;
    }

    /** Whether the current thread's writes are allowed only by {@link Mode#WARN}, whether or not a transaction is open. */
    public boolean wouldBeRejected() {
        return !rejects() && Handover.lacksContext(reactorPropagates);
    }

    /** Checks work that is about to run without a scope; {@code work} describes it, such as "a write". */
    public void check(String work) {
        check(work, REMEDY);
    }

    /** Like {@link #check(String)}, for a use of a broker that bypasses the outbox. */
    public void checkDirectSend(String work) {
        check(work, DIRECT_SEND_REMEDY);
    }

    /** Counts and logs work that runs in every mode, if a global transaction is open and so may have submitted its task. */
    public void warnIfNotAtomic(String work) {
        if (OpenScopes.isAnyOpen() && isPossible() && Handover.lacksContext(reactorPropagates)) {
            count.increment();
            String site = sites.find();
            if (warned.tryAcquire(site)) {
                warnNotAtomic(work, REMEDY, site);
            }
        }
    }

    private void check(String work, String remedy) {
        Guards.WRITES.rejectStrayThread();
        if (isDetected()) {
            report(work, remedy, null);
        }
    }

    /**
     * Checks a transaction that begins because the thread has none. Pools may run transactions of their own, so it is
     * reported only if an open transaction is executing the code that declares the task. Finding that out pauses other
     * threads.
     *
     * @return whether the transaction may begin in a submitted task
     */
    public boolean checkBegin() {
        Guards.WRITES.rejectStrayThread();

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

    /** Logs the call site once, and throws if the work is rejected. That exception may end in a future that is never read. */
    public void report(String work, @Nullable Throwable cause) {
        report(work, REMEDY, cause);
    }

    private void report(String work, String remedy, @Nullable Throwable cause) {
        count.increment();
        String site = sites.find();
        String thread = Thread.currentThread().getName();
        if (warned.tryAcquire(site)) {
            warn(work, remedy, site, thread);
        }
        if (rejects()) {
            IllegalTransactionStateException rejected = new IllegalTransactionStateException(
                    "Rejected " + work + " at " + site + ", because thread '" + thread
                            + "' runs a task without a transaction context, which an abort could not undo. " + remedy
                            + ". If you cannot change the task, concordat.threads.contextless-work=warn allows and logs"
                            + " all such work in this service");
            if (cause != null) {
                rejected.addSuppressed(cause);
            }
            throw rejected;
        }
    }

    private void warn(String work, String remedy, String site, String thread) {
        if (rejects()) {
            LOG.warn(
                    "Rejected the work of a task that has no transaction context, work={}, at={}, thread={}",
                    work,
                    site,
                    thread);
        } else {
            warnNotAtomic(work, remedy + ". Only concordat.threads.contextless-work=warn allows it", site);
        }
    }

    private static void warnNotAtomic(String work, String advice, String site) {
        LOG.warn(
                "A task without a transaction context ran while a global transaction was open. If that"
                        + " transaction submitted it, its work is not atomic. " + advice
                        + ", work={}, at={}, thread={}",
                work,
                site,
                Thread.currentThread().getName());
    }

    /** Returns how many writes and calls were logged or rejected. */
    public long count() {
        return count.sum();
    }
}
