package dev.concordat.participant.internal.context;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Attributes tasks of the common {@link ForkJoinPool} to consistent reads. Its threads inherit nothing from the submitter, so a task is
 * taken to belong to each read that is executing the class which declares the task. That can be wrong, so it is used only to fail a
 * read, and never to give the task a snapshot. Thread-safe.
 */
public final class CommonPoolTasks {

    /** Mirrors the thread-local bindings of reads, which another thread cannot inspect. */
    private static final Map<Thread, BranchScope> READERS = new ConcurrentHashMap<>();

    /** A method reference leaves only a hidden frame of the class that declares it. */
    private static final StackWalker STACK = StackWalker.getInstance(
            Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE, StackWalker.Option.SHOW_HIDDEN_FRAMES));

    private CommonPoolTasks() {}

    static void onBind(@Nullable BranchScope scope) {
        if (scope != null && scope.snapshot().isPresent()) {
            READERS.put(Thread.currentThread(), scope);
        } else if (!READERS.isEmpty()) {
            READERS.remove(Thread.currentThread());
        }
    }

    /** Whether this is a thread of the pool without a context, while a read is running. This check is cheap. */
    public static boolean mayHaveSubmitter() {
        return !READERS.isEmpty()
                && ForkJoinPool.commonPool().equals(ForkJoinTask.getPool())
                && !ThreadBinding.isBound();
    }

    /** Passes each read that may have submitted this thread's task without its context, and the name of the task's class. */
    public static void forEachSubmitter(BiConsumer<BranchScope, String> action) {
        if (!mayHaveSubmitter()) {
            return;
        }
        declaringClass()
                .ifPresent(name -> READERS.forEach((thread, scope) -> {
                    if (isExecuting(thread, name)) {
                        action.accept(scope, name);
                    }
                }));
    }

    private static Optional<String> declaringClass() {
        return STACK.walk(frames -> frames.<Class<?>>map(
                        frame -> frame.getDeclaringClass().getNestHost())
                .filter(type -> !CallSites.isFramework(type))
                .map(Class::getName)
                .reduce((inner, outer) -> outer));
    }

    private static boolean isExecuting(Thread thread, String className) {
        return Stream.of(thread.getStackTrace())
                .map(StackTraceElement::getClassName)
                .anyMatch(name -> name.equals(className) || name.startsWith(className + "$"));
    }
}
