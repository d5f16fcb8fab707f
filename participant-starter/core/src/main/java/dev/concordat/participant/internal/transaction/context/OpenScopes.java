package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.detection.TaskDeclaration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Mirrors the bindings of the process's threads that are in a scope, which another thread cannot inspect. Thread-safe. */
public final class OpenScopes {

    private static final Map<Thread, ThreadBinding> THREADS = new ConcurrentHashMap<>();

    private OpenScopes() {}

    static void onBind(@Nullable ThreadBinding binding) {
        if (binding != null && binding.isInsideScope()) {
            THREADS.put(Thread.currentThread(), binding);
        } else if (!THREADS.isEmpty()) {
            THREADS.remove(Thread.currentThread());
        }
    }

    /** Whether any thread is in a scope, or has suspended one. */
    public static boolean isAnyOpen() {
        return !THREADS.isEmpty();
    }

    /** Whether any thread is in a consistent read. */
    public static boolean isAnyReading() {
        return THREADS.values().stream()
                .map(ThreadBinding::scope)
                .anyMatch(scope -> scope != null && scope.snapshot().isPresent());
    }

    /** Whether any thread handles a call of another service that a shutdown of this age waits for. */
    public static boolean hasAwaitedCall(Duration shutdownAge) {
        return THREADS.values().stream()
                .map(ThreadBinding::scope)
                .anyMatch(scope -> scope != null
                        && scope.branches().ownBranch().isPresent()
                        && (scope.age().compareTo(shutdownAge) > 0 || ServedDuringShutdown.isMarked(scope)));
    }

    /** Returns the candidates that may have submitted the task, because one of their threads is executing its declaration. */
    public static List<BranchScope> submittersOf(TaskDeclaration task, Predicate<BranchScope> candidates) {
        List<BranchScope> found = new ArrayList<>();
        THREADS.forEach((thread, binding) -> {
            BranchScope scope = binding.scope();
            if (scope != null && candidates.test(scope) && task.isExecutedBy(thread)) {
                found.add(scope);
            }
        });
        return found;
    }
}
