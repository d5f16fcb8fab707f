package dev.concordat.participant.internal.feature.monitoring;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.protocol.internal.DisplayNames;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Measures the transactions that this instance begins or resumes, by name and outcome. Thread-safe. */
public final class TransactionTimer implements TransactionFeature {

    /** A program may put ids into its names, and each name is several time series. */
    static final int MAX_NAMES = 100;

    static final String OTHER = "other";

    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    /** Receives each measurement; the outcome is committed, aborted, suspended or unknown. */
    public interface Listener {
        void onEnd(String name, String outcome, Duration duration);
    }

    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    @Override
    public boolean appliesTo(GlobalTransactionOptions options, CallPlan plan) {
        return !listeners.isEmpty();
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> work, Next next) throws E {
        long start = System.nanoTime();
        BranchScope scope = next.scope();
        next.configure(scope);
        Throwable failure = null;
        try {
            return next.proceed(scope, work);
        } catch (Throwable thrown) {
            failure = thrown;
            throw thrown;
        } finally {
            // The number behind the class of an unnamed callback changes with each start.
            String name = limited(
                    options.name() == null
                            ? scope.begunBy().method().replaceFirst("#.*", "")
                            : DisplayNames.of(options.name()));
            String outcome = outcomeOf(scope, failure);
            Duration duration = Duration.ofNanos(System.nanoTime() - start);
            listeners.forEach(listener -> listener.onEnd(name, outcome, duration));
        }
    }

    /** An exception that does not roll back ends a transaction that has committed. */
    private static String outcomeOf(BranchScope scope, @Nullable Throwable failure) {
        if (failure == null || scope.completion().decision().orElse(false)) {
            return SagaContext.of(scope)
                            .filter(SagaContext::isSuspensionRequested)
                            .isPresent()
                    ? "suspended"
                    : "committed";
        }
        return failure instanceof UnknownOutcomeException
                        && scope.completion().decision().isEmpty()
                ? "unknown"
                : "aborted";
    }

    String limited(String name) {
        return names.contains(name) || admit(name) ? name : OTHER;
    }

    private synchronized boolean admit(String name) {
        if (names.size() < MAX_NAMES && !name.isEmpty()) {
            names.add(name);
        }
        return names.contains(name);
    }
}
