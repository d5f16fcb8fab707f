package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.branch.BranchKey;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records on the thread which TCC branch's method is running, and whether the next local transaction is its try. */
public final class TccCalls {

    private static final ScopedLocal<BranchKey> RUNNING = new ScopedLocal<>();
    private static final ScopedLocal<Boolean> BEGINNING = new ScopedLocal<>();

    private TccCalls() {}

    /** Work that may throw whatever the application's method throws. */
    @FunctionalInterface
    public interface Call {
        @Nullable
        Object run() throws Throwable;
    }

    /** Returns the branch whose try, confirm or cancel method is running. */
    public static Optional<BranchKey> current() {
        return Optional.ofNullable(RUNNING.get());
    }

    /** Runs a method of the branch. */
    public static @Nullable Object run(BranchKey branch, Call method) throws Throwable {
        try (BranchScope.Binding running = bind(branch)) {
            return method.run();
        }
    }

    /** Marks the branch as running until the result is closed. */
    public static BranchScope.Binding bind(BranchKey branch) {
        return RUNNING.bind(branch);
    }

    /** Marks the local transaction that {@code begin} starts, and the connection that it uses, as those of a try. */
    public static <T> T beginTry(Supplier<T> begin) {
        try (BranchScope.Binding beginning = BEGINNING.bind(true)) {
            return begin.get();
        }
    }

    /** Whether the thread is inside {@link #beginTry}. */
    public static boolean isBeginningTry() {
        return BEGINNING.get() != null;
    }
}
