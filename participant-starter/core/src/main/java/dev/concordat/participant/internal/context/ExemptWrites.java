package dev.concordat.participant.internal.context;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Marks work that writes outside any global transaction by design, so that the policy for such writes does not apply. */
public final class ExemptWrites {

    private static final ThreadLocal<@Nullable Boolean> ACTIVE = new ThreadLocal<>();

    private ExemptWrites() {}

    /** Whether the current thread's writes are exempt. */
    public static boolean areActive() {
        return ACTIVE.get() != null;
    }

    /** Runs the work outside the current global transaction, if any, with its writes exempt. */
    public static <T extends @Nullable Object> T call(Supplier<T> work) {
        boolean outermost = !areActive();
        ACTIVE.set(true);
        BranchScope.Binding unbound = BranchScope.bindNone();
        try {
            return work.get();
        } finally {
            unbound.close();
            if (outermost) {
                ACTIVE.remove();
            }
        }
    }
}
