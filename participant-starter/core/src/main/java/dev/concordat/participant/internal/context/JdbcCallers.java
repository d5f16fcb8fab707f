package dev.concordat.participant.internal.context;

import java.lang.StackWalker.StackFrame;
import java.sql.Wrapper;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds the code that uses a JDBC object. Wrappers are recognized by their interfaces, because any library may add one. */
final class JdbcCallers {

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private JdbcCallers() {}

    /** Skips every kind of JDBC object. */
    static Optional<StackFrame> nearest(Predicate<Class<?>> skipped, int maxFrames) {
        return nearest(Wrapper.class, skipped, maxFrames);
    }

    /** Returns the nearest frame outside all implementations of {@code wrapped} whose class is not {@code skipped}. */
    static Optional<StackFrame> nearest(Class<?> wrapped, Predicate<Class<?>> skipped, int maxFrames) {
        List<StackFrame> frames = STACK.walk(stack -> stack.limit(maxFrames).toList());
        int outside = frames.size();
        while (outside > 0 && !wrapped.isAssignableFrom(frames.get(outside - 1).getDeclaringClass())) {
            outside--;
        }
        return frames.stream()
                .skip(outside)
                .filter(frame -> !skipped.test(frame.getDeclaringClass()))
                .findFirst();
    }
}
