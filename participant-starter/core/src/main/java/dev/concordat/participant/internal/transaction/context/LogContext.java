package dev.concordat.participant.internal.transaction.context;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Puts the id of a thread's global transaction into SLF4J's logging context (MDC). A value that the application has put under
 * the same key stays.
 *
 * @param key empty if the logging context is left alone
 */
public record LogContext(String key) {

    public static final String KEY = "globalTransactionId";

    static final LogContext DEFAULT = new LogContext(KEY);

    /** The ids that a logging context may still hold. They are not kept by thread, because task decorators copy the context. */
    private static final Map<String, WeakReference<String>> OWN_VALUES = new WeakHashMap<>();

    /** Sets the scope's id until the result is closed. Without a scope, or in a read-only one, the key is absent. */
    public BranchScope.Binding bind(@Nullable BranchScope scope) {
        if (key.isEmpty()) {
            return () -> {};
        }
        String previous = MDC.get(key);
        set(scope == null || scope.isReadOnly() ? null : scope.transaction().value());
        return isOwn(previous) ? () -> set(previous) : () -> set(null);
    }

    /** Compares first, because Logback and Log4j copy their map after each change. */
    private void set(@Nullable String id) {
        String current = MDC.get(key);
        if (Objects.equals(id, current) || !isOwn(current)) {
            return;
        }
        if (id == null) {
            MDC.remove(key);
        } else {
            MDC.put(key, register(id));
        }
    }

    private static synchronized boolean isOwn(@Nullable String value) {
        return value == null || OWN_VALUES.containsKey(value);
    }

    /** Returns the instance that keeps the entry alive. */
    private static synchronized String register(String id) {
        WeakReference<String> entry = OWN_VALUES.get(id);
        String known = entry == null ? null : entry.get();
        if (known != null) {
            return known;
        }
        OWN_VALUES.put(id, new WeakReference<>(id));
        return id;
    }
}
