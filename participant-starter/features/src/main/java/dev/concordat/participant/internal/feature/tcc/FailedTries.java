package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeExtension;
import dev.concordat.protocol.BranchId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The external tries of one scope that have failed, and whose effect is therefore unknown. A call with the same arguments continues
 * the branch of such a try. The remote system thus sees one key, and the branch gets either a confirm or a cancel. Thread-safe.
 */
final class FailedTries implements ScopeExtension {

    /** A try, with its arguments both as it received them and as it left them. */
    private record FailedTry(String method, BranchId branch, List<StoredArguments> arguments) {}

    private final List<FailedTry> tries = new CopyOnWriteArrayList<>();

    private FailedTries() {}

    /** Remembers a try whose record is open, and whose enlistment has ended. */
    static void add(BranchScope scope, TccMethod method, BranchId branch, List<StoredArguments> arguments) {
        synchronized (scope.branches()) {
            FailedTries failed = scope.extension(FailedTries.class).orElse(null);
            if (failed == null) {
                failed = new FailedTries();
                scope.extend(failed);
            }
            failed.tries.add(new FailedTry(method.name(), branch, arguments));
        }
    }

    /** Removes the try that a call repeats, and returns its branch. {@code arguments} is called only if a try has failed. */
    static Optional<BranchId> takeRepeated(
            BranchScope scope, TccMethod method, Supplier<Optional<StoredArguments>> arguments) {
        return scope.extension(FailedTries.class)
                .filter(failed -> !failed.tries.isEmpty())
                .flatMap(failed -> arguments.get().flatMap(values -> failed.take(method, values)));
    }

    private synchronized Optional<BranchId> take(TccMethod method, StoredArguments arguments) {
        Optional<FailedTry> repeated = tries.stream()
                .filter(failed -> failed.method().equals(method.name()))
                .filter(failed -> failed.arguments().contains(arguments))
                .findFirst();
        repeated.ifPresent(tries::remove);
        return repeated.map(FailedTry::branch);
    }

    /** Lets the transaction commit without the failed tries, because another external try has succeeded. */
    static void markReplaced(BranchScope scope) {
        scope.extension(FailedTries.class)
                .ifPresent(failed ->
                        failed.tries.forEach(one -> scope.branches().local().markReplaced(one.branch())));
    }
}
