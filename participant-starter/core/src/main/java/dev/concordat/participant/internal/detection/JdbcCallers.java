package dev.concordat.participant.internal.detection;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** Finds the code that uses a JDBC object. Wrappers are recognized by their interfaces, because any library may add one. */
final class JdbcCallers {

    /** Like every library in this package, JDBC is known only by name. */
    static final Class<?> ANY_OBJECT = ClassUtils.resolveClassName("java.sql.Wrapper", null);

    static final Class<?> CONNECTION = ClassUtils.resolveClassName("java.sql.Connection", null);

    private static final int MAX_FRAMES = 68;
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private JdbcCallers() {}

    /** Returns the nearest frame outside all JDBC objects whose class is not {@code skipped}. */
    static Optional<StackFrame> nearest(Predicate<Class<?>> skipped) {
        return outside(STACK.walk(Stream::toList), ANY_OBJECT, skipped).findFirst();
    }

    /** Whether a {@code listed} class calls the {@code used} type, with only {@code skipped} classes in between. */
    static boolean isCaller(Predicate<String> listed, Class<?> used, Predicate<Class<?>> skipped) {
        List<StackFrame> frames = STACK.walk(stack -> stack.limit(MAX_FRAMES).toList());
        return IntStream.range(0, frames.size())
                .filter(i -> listed.test(frames.get(i).getClassName())
                        && !skipped.test(frames.get(i).getDeclaringClass())
                        && !used.isAssignableFrom(frames.get(i).getDeclaringClass()))
                .anyMatch(i ->
                        outside(frames.subList(0, i), used, skipped).findAny().isEmpty());
    }

    private static Stream<StackFrame> outside(List<StackFrame> frames, Class<?> used, Predicate<Class<?>> skipped) {
        int first = frames.size();
        while (first > 0 && !used.isAssignableFrom(frames.get(first - 1).getDeclaringClass())) {
            first--;
        }
        return frames.stream().skip(first).filter(frame -> !skipped.test(frame.getDeclaringClass()));
    }
}
