package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rejects writes and locks in read-only scopes and on stray threads. The API's exceptions are passed in as constructors,
 * because the API depends on this package. */
public record WriteGuard<E extends RuntimeException>(
        ExceptionFactory<E> readOnlyWrite, StrayThreadFactory<E> strayThread) {

    private static final CallSites SITES = new CallSites(List.of());

    /** Creates the exception for the work of a stray thread. */
    public interface StrayThreadFactory<E> {
        E create(TransactionId transaction, String thread, String callSite);
    }

    /** Creates the exception for a rejected write. */
    public interface ExceptionFactory<E> {
        E create(TransactionId transaction, String message, @Nullable Throwable cause);
    }

    /** Rejects work on a stray thread, and marks the transaction rollback-only: its own thread may never see the exception. */
    public void rejectStrayThread() {
        ThreadBinding.strayThreadOrigin().ifPresent(scope -> {
            String thread = Thread.currentThread().getName();
            if (scope.isReadOnly()) {
                throw rejectWrite(scope, "thread '" + thread + "' tried to write", null);
            }
            E refused = strayThread.create(scope.transaction(), thread, SITES.find());
            scope.branches().setRollbackOnly(AbortCode.STRAY_THREAD, String.valueOf(refused.getMessage()));
            throw refused;
        });
    }

    /**
     * Records that a read-only scope rejected a write, which fails the caller's transaction even if the application
     * catches the exception.
     *
     * @param description a description of the write, which is sent to the caller
     * @return the exception to throw
     */
    public E rejectWrite(BranchScope scope, String description, @Nullable Throwable cause) {
        if (scope.snapshot().isPresent()) {
            String detail = "a snapshot is read-only, but " + description
                    + ". Write or lock before or after the method that reads the snapshot";
            scope.branches().setGlobalRollbackOnly(new AbortCause(AbortHeader.NOT_IN_SNAPSHOT, detail));
            return readOnlyWrite.create(scope.transaction(), detail, cause);
        }
        scope.branches().setGlobalRollbackOnly(new AbortCause(AbortCode.UNLISTED_HOST, description));
        return readOnlyWrite.create(scope.transaction(), explainRejection(description), cause);
    }

    /** Acquires transaction locks, all or none; {@code maxWait} is null for the default. */
    public void lock(BranchScope scope, List<String> names, @Nullable Duration maxWait) {
        if (names.isEmpty()) {
            return;
        }
        if (scope.isReadOnly()) {
            throw rejectWrite(scope, "it requested the lock " + names, null);
        }
        ScopeLocks.acquire(scope, names, maxWait);
    }

    /** Explains to the operator of the called service why a read-only scope rejected a write. */
    public static String explainRejection(String description) {
        return "this call is read-only, but " + description
                + ". It was made during a global transaction by a service that"
                + " does not list the called host. At that service, add the host to concordat.propagation.hosts. Adding"
                + " it to concordat.propagation.excluded-hosts instead gives up atomicity: its writes stay when the"
                + " transaction aborts";
    }
}
