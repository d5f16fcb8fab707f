package dev.concordat.participant.internal.transaction.context;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.stream.Stream;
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

    /** Each has its own lock, so that different transactions rarely share one. */
    private static final int STRIPES = 61;

    /** The ids that a logging context may still hold. They are not kept by thread, because task decorators copy the context. */
    private static final List<Map<String, WeakReference<String>>> OWN_VALUES =
            Stream.<Map<String, WeakReference<String>>>generate(WeakHashMap::new)
                    .limit(STRIPES)
                    .toList();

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

    private static boolean isOwn(@Nullable String value) {
        if (value == null) {
            return true;
        }
        Map<String, WeakReference<String>> stripe = stripeOf(value);
        synchronized (stripe) {
            return stripe.containsKey(value);
        }
    }

    /** Returns the instance that keeps the entry alive. */
    private static String register(String id) {
        Map<String, WeakReference<String>> stripe = stripeOf(id);
        synchronized (stripe) {
            WeakReference<String> entry = stripe.get(id);
            String known = entry == null ? null : entry.get();
            if (known != null) {
                return known;
            }
            stripe.put(id, new WeakReference<>(id));
            return id;
        }
    }

    private static Map<String, WeakReference<String>> stripeOf(String value) {
        return OWN_VALUES.get(Math.floorMod(value.hashCode(), STRIPES));
    }
}
