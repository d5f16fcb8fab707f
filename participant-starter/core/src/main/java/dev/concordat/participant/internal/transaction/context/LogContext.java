package dev.concordat.participant.internal.transaction.context;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/** Puts the id of a thread's global transaction into SLF4J's logging context (MDC). */
public final class LogContext {

    public static final String KEY = "globalTransactionId";

    private LogContext() {}

    /** Sets the scope's id until the result is closed. Without a scope, or in a read-only one, the key is absent. */
    public static BranchScope.Binding bind(@Nullable BranchScope scope) {
        String previous = MDC.get(KEY);
        set(scope == null || scope.isReadOnly() ? null : scope.transaction().value());
        return () -> set(previous);
    }

    /** Compares first, because Logback and Log4j copy their map after each change. */
    private static void set(@Nullable String id) {
        if (Objects.equals(id, MDC.get(KEY))) {
            return;
        }
        if (id == null) {
            MDC.remove(KEY);
        } else {
            MDC.put(KEY, id);
        }
    }
}
