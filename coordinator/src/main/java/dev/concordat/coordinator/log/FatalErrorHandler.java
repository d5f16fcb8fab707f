package dev.concordat.coordinator.log;

import java.lang.Thread.UncaughtExceptionHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles uncaught exceptions of any thread, including those of libraries. A {@link VirtualMachineError} halts the node
 * (R9), because the state that the thread left behind is unknown, and without that thread the node might never respond
 * again.
 */
public final class FatalErrorHandler implements UncaughtExceptionHandler {

    private static final Logger log = LoggerFactory.getLogger(FatalErrorHandler.class);

    private final Halt halt;

    public FatalErrorHandler(Halt halt) {
        this.halt = halt;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable thrown) {
        if (thrown instanceof VirtualMachineError) {
            halt.halt("thread " + thread.getName() + " was terminated by a virtual machine error", thrown);
        } else {
            log.atError()
                    .setCause(thrown)
                    .addKeyValue("thread", thread.getName())
                    .log("A thread was terminated by an uncaught exception");
        }
    }
}
