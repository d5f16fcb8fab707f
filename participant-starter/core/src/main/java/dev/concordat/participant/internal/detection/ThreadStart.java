package dev.concordat.participant.internal.detection;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;

/** The stack that starts a thread. Create it on the starting thread, and query it on the new one. */
public final class ThreadStart {

    private final Throwable stack = new Throwable();

    /**
     * Whether the code that started this pool thread may also have submitted its current task. It has not if the task is
     * declared inline in other code, and the thread has been idle.
     */
    public boolean mayHaveSubmitted(TaskDeclaration task) {
        return !task.inline() || task.isOn(stack.getStackTrace()) || !hasWaited();
    }

    private static boolean hasWaited() {
        ThreadInfo thread = ManagementFactory.getThreadMXBean()
                .getThreadInfo(Thread.currentThread().threadId());
        return thread == null || thread.getWaitedCount() > 0;
    }
}
