package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.tcc.TccCompletedEvent;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.util.function.SingletonSupplier;

/** Calls confirm and cancel methods by their recorded name, and publishes the results. Thread-safe. */
final class TccHandlers {

    /** As much as the record and the coordinators store. */
    private static final int MAX_ERROR_LENGTH = 500;

    private static final Logger LOG = LoggerFactory.getLogger(TccHandlers.class);

    private final ApplicationContext context;
    private final TccMethods methods;
    private final TccValues values;
    private final List<FailureListener> failureListeners = new CopyOnWriteArrayList<>();
    private final SingletonSupplier<TccThreadContext> threadContext;

    /** Receives each failure of a handler, which is {@code confirm} or {@code cancel}. */
    @FunctionalInterface
    public interface FailureListener {
        void onFailure(String name, String handler, Throwable failure);
    }

    TccHandlers(
            ApplicationContext context,
            TccMethods methods,
            TccValues values,
            Supplier<TccThreadContext> threadContext) {
        this.context = context;
        this.methods = methods;
        this.values = values;
        this.threadContext = SingletonSupplier.of(threadContext);
    }

    TccThreadContext threadContext() {
        return threadContext.obtain();
    }

    /** Whether the method is known and has no confirm handler. */
    boolean lacksConfirm(String name) {
        return methods.findByName(name)
                .filter(method -> method.confirm() == null)
                .isPresent();
    }

    void run(BranchKey branch, TccStore.Call call, boolean confirm) throws Throwable {
        TccMethod method = methods.findByName(call.name())
                .orElseThrow(
                        () -> new IllegalStateException("this version of the service has no @TccBranch of that name"));
        Method handler = confirm ? method.confirm() : method.cancel();
        if (handler != null) {
            method.invoke(
                    context.getBean(method.bean()),
                    handler,
                    branch,
                    values.readArguments(method, call.arguments()),
                    method.takesResult(handler) ? values.readResult(method, call.result()) : null);
        }
    }

    void publishCompleted(BranchKey branch, String name, boolean confirmed) {
        try {
            context.publishEvent(new TccCompletedEvent(name, branch, confirmed));
        } catch (RuntimeException e) {
            LOG.warn(
                    "A listener of TccCompletedEvent failed, transaction={}, branch={}",
                    branch.transaction(),
                    branch.branch(),
                    e);
        }
    }

    void onFailure(FailureListener listener) {
        failureListeners.add(listener);
    }

    /** Counts a failure and returns its description for the operator, on one line. */
    String recordFailure(String name, boolean confirm, Throwable failure) {
        String handler = confirm ? "confirm" : "cancel";
        failureListeners.forEach(listener -> listener.onFailure(name, handler, failure));
        return describe(handler, name, failure);
    }

    /** The text stays on the heap for each failing branch, and an exception may quote a whole response. */
    static String describe(String handler, String name, Throwable failure) {
        String text = (handler + " of '" + name + "' failed: " + failure).replaceAll("\\p{Cntrl}+", " ");
        if (text.length() <= MAX_ERROR_LENGTH) {
            return text;
        }
        // Half a surrogate pair has no encoding in UTF-8.
        boolean splitsPair = Character.isHighSurrogate(text.charAt(MAX_ERROR_LENGTH - 1));
        return text.substring(0, splitsPair ? MAX_ERROR_LENGTH - 1 : MAX_ERROR_LENGTH);
    }
}
