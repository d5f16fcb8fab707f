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

    /** Suspends the current global transaction, if any, and exempts the thread's writes until the result is closed. */
    public static BranchScope.Binding begin() {
        boolean outermost = !areActive();
        ACTIVE.set(true);
        BranchScope.Binding unbound = BranchScope.bindNone();
        return () -> {
            unbound.close();
            if (outermost) {
                ACTIVE.remove();
            }
        };
    }

    /** Runs the work between {@link #begin} and its end. */
    public static <T extends @Nullable Object> T call(Supplier<T> work) {
        BranchScope.Binding exemption = begin();
        try {
            return work.get();
        } finally {
            exemption.close();
        }
    }
}
