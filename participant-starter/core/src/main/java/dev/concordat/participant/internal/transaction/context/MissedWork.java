package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the work of one scope that was refused, failed or was abandoned while the application may continue. It aborts
 * the transaction, unless the caller has asked for neither a saga nor the {@link TransactionRules} of a single transaction. Then
 * it is logged at the commit. Thread-safe.
 */
public final class MissedWork {

    private static final Logger LOG = LoggerFactory.getLogger(MissedWork.class);
    private static final WarnOnce WARNED = new WarnOnce();
    private static final CallSites SITES = new CallSites(List.of());

    private final BranchRegistry registry;
    private final BooleanSupplier aborts;
    private final Map<String, String> problemsBySite = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable String> refusal = new AtomicReference<>();

    MissedWork(BranchRegistry registry, BooleanSupplier aborts) {
        this.registry = registry;
        this.aborts = aborts;
    }

    /** Records that the starter has refused work of this thread, here or in a callee, and that a retry would not help. */
    public void recordRefusal(String message) {
        recordRefusal(message, null);
    }

    /** Also takes the {@link AbortCause#summary}. */
    public void recordRefusal(String message, @Nullable String summary) {
        refusal.compareAndSet(null, message);
        record(new AbortCause(AbortCode.BRANCH_REFUSED, message, summary), SITES.find(), "work was refused");
    }

    /** Records a refusal in this thread's scope, if there is one, and returns the exception to throw. */
    public static <E extends RuntimeException> E refusal(E refused) {
        BranchScope.current()
                .ifPresent(scope -> scope.missedWork().recordRefusal(String.valueOf(refused.getMessage())));
        return refused;
    }

    /** Returns the first refusal, which the response reports because the caller may ignore the call's failure. */
    public Optional<String> firstRefusal() {
        return Optional.ofNullable(refusal.get());
    }

    void recordFailedTask(String site, String failure, @Nullable String summary) {
        String detail = "a task that had joined the transaction failed: " + site + ": " + failure;
        record(new AbortCause(AbortCode.FAILED_WORK, detail, summary), site, "a task failed");
    }

    void recordAbandonedTask(String site) {
        String detail = "a task wrote, but its future was cancelled, timed out or was not awaited: " + site
                + ". Wait for its result before the method returns, or give up atomicity by starting the task in "
                + OptOut.METHOD;
        record(new AbortCause(AbortCode.UNFINISHED_WORK, detail), site, "a writing task was abandoned");
    }

    private void record(AbortCause cause, String site, String problem) {
        if (aborts.getAsBoolean()) {
            registry.setRollbackOnly(cause);
        } else {
            problemsBySite.putIfAbsent(site, problem);
        }
    }

    /** Warns once per call site if the scope is about to succeed nevertheless. */
    void warnIfCommitting() {
        if (problemsBySite.isEmpty() || registry.rollbackCause().isPresent()) {
            return;
        }
        problemsBySite.forEach((site, problem) -> {
            if (WARNED.tryAcquire(problem + site)) {
                LOG.warn(
                        "A global transaction commits although part of its work is missing or was given up."
                                + " To abort instead, let exceptions propagate, and call join() or get() on every future, problem={}, at={}",
                        problem,
                        site);
            }
        });
    }
}
