package dev.concordat.participant.internal.adapter.okhttp;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import okhttp3.Call;
import okhttp3.Dispatcher;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the context of an enqueued call bound while its callback runs. The callback follows the interceptors in the same task
 * of the dispatcher, and OkHttp has no hook after it, so this wraps the dispatcher's executor.
 */
final class OkHttpCallbacks extends AbstractExecutorService {

    /** What to close at the end of this thread's task. */
    private static final ThreadLocal<@Nullable Task> TASK = new ThreadLocal<>();

    private final ExecutorService delegate;
    private final DispatcherLimits limits;

    /** One enqueued call with its callback. */
    static final class Task {

        final DispatcherLimits limits;

        private boolean claimed;
        private BranchScope.@Nullable Binding binding;
        private Consumer<Throwable> onFailure = failure -> {};

        Task(DispatcherLimits limits) {
            this.limits = limits;
        }

        void closeAtEnd(BranchScope.Binding open, Consumer<Throwable> onCallbackFailure) {
            binding = open;
            onFailure = onCallbackFailure;
        }
    }

    private OkHttpCallbacks(ExecutorService delegate, DispatcherLimits limits) {
        this.delegate = delegate;
        this.limits = limits;
    }

    /** Wraps the executor in place, because the application may hold the dispatcher to cancel calls or change its limits. */
    static void install(Call call) {
        if (OkHttpMember.CLIENT.getUnlessForeign(call) instanceof OkHttpClient client) {
            Dispatcher dispatcher = client.dispatcher();
            synchronized (dispatcher) {
                ExecutorService executor = dispatcher.executorService();
                if (!(executor instanceof OkHttpCallbacks)) {
                    OkHttpMember.EXECUTOR.set(
                            dispatcher, new OkHttpCallbacks(executor, new DispatcherLimits(dispatcher)));
                }
            }
        }
    }

    /** Returns this thread's task to its first call. Any later call is a synchronous one inside it. */
    static Optional<Task> claim() {
        Task task = TASK.get();
        if (task == null || task.claimed) {
            return Optional.empty();
        }
        task.claimed = true;
        return Optional.of(task);
    }

    @Override
    public void execute(Runnable work) {
        delegate.execute(() -> {
            Task outer = TASK.get();
            Task task = new Task(limits);
            TASK.set(task);
            try {
                work.run();
            } catch (Throwable e) {
                task.onFailure.accept(e);
                throw e;
            } finally {
                TASK.set(outer);
                if (task.binding != null) {
                    task.binding.close();
                }
            }
        });
    }

    @Override
    public void shutdown() {
        delegate.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
        return delegate.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
        return delegate.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return delegate.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return delegate.awaitTermination(timeout, unit);
    }

    /** The default method would never return for the common pool. */
    @Override
    public void close() {
        delegate.close();
    }
}
