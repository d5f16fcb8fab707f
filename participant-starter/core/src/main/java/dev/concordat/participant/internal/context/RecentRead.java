package dev.concordat.participant.internal.context;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rule lists of unnamed options that a method has read since this thread last ran or constructed options. Reading
 * both and then calling a constructor suggests a defensive copy, which leaves no other trace. It proves none: the same
 * code may share rules with another operation, or have logged them in the thread's previous request.
 */
public record RecentRead(List<String> options, String list, boolean both, StackFrame reader) {

    private static final ThreadLocal<@Nullable RecentRead> LAST = new ThreadLocal<>();

    /** Notes a read of the named list, from options that have the given ones to lose. */
    public static void remember(List<String> options, String list) {
        StackFrame caller = caller();
        RecentRead last = LAST.get();
        if (last != null && last.isIn(caller)) {
            List<String> all = Stream.concat(last.options.stream(), options.stream())
                    .distinct()
                    .toList();
            LAST.set(new RecentRead(all, list, last.both || !last.list.equals(list), last.reader));
        } else if (last == null || !last.both) {
            LAST.set(new RecentRead(options, list, false, caller));
        }
    }

    /** Forgets the reads, and returns the options that the running constructor call may lose. */
    public static List<String> take() {
        RecentRead read = LAST.get();
        LAST.remove();
        return read != null && read.both && read.precedes(caller()) ? read.options : List.of();
    }

    private boolean precedes(StackFrame frame) {
        return isIn(frame) && reader.getByteCodeIndex() < frame.getByteCodeIndex();
    }

    private boolean isIn(StackFrame frame) {
        return reader.getDeclaringClass() == frame.getDeclaringClass()
                && reader.getMethodName().equals(frame.getMethodName())
                && reader.getDescriptor().equals(frame.getDescriptor());
    }

    private static StackFrame caller() {
        List<String> own = List.of(RecentRead.class.getName(), "dev.concordat.participant.GlobalTransactionOptions");
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.filter(frame -> !own.contains(frame.getClassName()))
                        .findFirst())
                .orElseThrow();
    }
}
