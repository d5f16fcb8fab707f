package dev.concordat.coordinator;

import java.lang.reflect.Field;

/**
 * Suppresses the JVM's four-line warning about the first library that accesses memory through {@code sun.misc.Unsafe}.
 * Here these are Protocol Buffers and Netty inside Ratis, so an operator cannot act on the warning. It would precede
 * the paragraph that explains a failed start, and break up a log that is otherwise JSON.
 *
 * <p>{@code --sun-misc-unsafe-memory-access=allow} has the same effect, but only on the command line, which a jar
 * cannot set.
 */
final class UnsafeWarning {

    private UnsafeWarning() {}

    /** Marks the warning as already printed. A JVM that stores the flag elsewhere just prints the warning. */
    static void suppress() {
        try {
            Field warned = Class.forName("sun.misc.Unsafe").getDeclaredField("memoryAccessWarned");
            warned.setAccessible(true);
            warned.setBoolean(null, true);
        } catch (ReflectiveOperationException | RuntimeException ignored) {
            // Harmless: the warning is printed.
        }
    }
}
