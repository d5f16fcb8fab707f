package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.TaskResult.Delivery;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.net.URI;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The transaction context of the thread that starts a gRPC or OkHttp call, which may continue on other threads. */
public final class CallOrigin {

    private static final AbortCause STRAY = new AbortCause(
            AbortCode.STRAY_THREAD,
            "it was made on a thread without the transaction context, so it is read-only. Use"
                    + " GlobalTransactionContext.wrap(...) or an executor bean");

    private final CallOpener calls;
    private final BranchScope scope;
    private final boolean stray;
    private final boolean contextlessRead;
    private volatile @Nullable CapturedContext task;

    private CallOrigin(CallOpener calls, BranchScope scope, boolean stray, boolean contextlessRead) {
        this.calls = calls;
        this.scope = scope;
        this.stray = stray;
        this.contextlessRead = contextlessRead;
    }

    /** Returns the current thread's context; empty outside global transactions. */
    public static Optional<CallOrigin> current(CallOpener calls) {
        SnapshotGuard.failSubmittersOfTask();
        return BranchScope.current()
                .map(scope -> new CallOrigin(calls, scope, false, false))
                .or(() -> ThreadBinding.strayThreadOrigin().map(scope -> new CallOrigin(calls, scope, true, false)));
    }

    /** Like {@link #current(CallOpener)}, for an HTTP request, which may be a {@link ContextlessRead}. */
    public static Optional<CallOrigin> current(CallOpener calls, String method, Supplier<URI> address) {
        Optional<BranchScope> reading =
                BranchScope.current().isEmpty() ? calls.scopeOfContextlessRead(method, address) : Optional.empty();
        return reading.map(scope -> new CallOrigin(calls, scope, true, true)).or(() -> current(calls));
    }

    public BranchScope scope() {
        return scope;
    }

    /** Returns whether this is the context of the current thread. */
    public boolean isCurrent() {
        return BranchScope.current().filter(scope::equals).isPresent();
    }

    /** Opens one attempt, like {@link CallOpener#open(URI, String)}; {@code existingMarker} is its read-only header. */
    public Optional<NetworkAttempt> open(
            String method, URI address, @Nullable String existingHeader, @Nullable String existingMarker) {
        if (contextlessRead) {
            return calls.openContextlessRead(scope, address).map(call -> wrap(call, address, null));
        }

        Optional<OutgoingCall> balanced = SnapshotCall.openBelowBalancer(calls, scope, address, existingMarker);
        if (balanced.isPresent()) {
            return balanced.map(call -> wrap(call, address, null));
        }
        if (stray && needsBranch(address)) {
            Guards.WRITES.rejectStrayThread();
        }
        // The client may send on another thread than the stray one, which is then not rejected above.
        return stray
                ? openReadOnly(method, address, STRAY)
                : calls.open(scope, method, address, existingHeader).map(call -> wrap(call, address, null));
    }

    /** Opens an attempt that gets no branch even on a listed host. A write there aborts for the given cause. */
    public Optional<NetworkAttempt> openReadOnly(String method, URI address, AbortCause cause) {
        if (!needsBranch(address)) {
            return calls.open(scope, method, address, null).map(call -> wrap(call, address, null));
        }

        return Optional.of(wrap(new ReadOnlyCall(scope, CallTarget.of(address), true), address, cause));
    }

    private NetworkAttempt wrap(OutgoingCall call, URI address, @Nullable AbortCause onWrite) {
        return new NetworkAttempt(calls, call, address, onWrite);
    }

    /** Returns whether a call to this address is enlisted. */
    public boolean needsBranch(URI address) {
        return !scope.isReadOnly() && calls.isListed(address);
    }

    /** Makes the decision wait for {@link #bind()} or {@link #release()} if the call has a branch. Call it on the original thread. */
    public void track(URI address) {
        if (needsBranch(address)) {
            task = CapturedContext.capture().orElse(null);
        }
    }

    /** Stops waiting for a call that was never sent. */
    public void release() {
        CapturedContext tracked = task;
        if (tracked != null) {
            tracked.drop();
        }
    }

    /** Binds the context to this thread, unless the call has no branch and outlives the transaction. */
    public BranchScope.Binding bind() {
        CapturedContext tracked = task;
        if (tracked != null) {
            return tracked.begin();
        }
        if (stray || isCurrent()) {
            return () -> {};
        }
        return scope.branches().isSealed() ? BranchScope.bindNone() : CapturedContext.beginTaskIn(scope, Delivery.NONE);
    }

    public void run(Runnable callback) {
        try (BranchScope.Binding binding = bind()) {
            callback.run();
        }
    }
}
