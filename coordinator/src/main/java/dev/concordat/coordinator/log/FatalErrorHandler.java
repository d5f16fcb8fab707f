package dev.concordat.coordinator.log;

import java.lang.Thread.UncaughtExceptionHandler;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles uncaught exceptions of any thread, including those of libraries. A {@link VirtualMachineError} halts the node
 * (R9), because the state that the thread left behind is unknown, and without that thread the node might never respond
 * again.
 */
public final class FatalErrorHandler implements UncaughtExceptionHandler {

    private static final Logger log = LoggerFactory.getLogger(FatalErrorHandler.class);

    // A full heap has no room to resolve a class or a string literal, so both are loaded in advance.
    private static final Class<?> FATAL = VirtualMachineError.class;
    private static final String HEAP_IS_FULL = "the heap is full; raise -Xmx".intern();

    /** Released to make room for reporting the reason. The halt does not depend on it. */
    private final AtomicReference<byte @Nullable []> reserve = new AtomicReference<>(new byte[2 << 20]);

    private final Halt halt;

    public FatalErrorHandler(Halt halt) {
        this.halt = halt;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable thrown) {
        if (FATAL.isInstance(thrown)) {
            String reason = HEAP_IS_FULL;
            try {
                reserve.set(null);
                reason = "thread " + thread.getName() + " was terminated by a virtual machine error";
            } finally {
                halt.halt(reason, thrown);
            }
        } else {
            log.atError()
                    .setCause(thrown)
                    .addKeyValue("thread", thread.getName())
                    .log("A thread was terminated by an uncaught exception");
        }
    }
}
