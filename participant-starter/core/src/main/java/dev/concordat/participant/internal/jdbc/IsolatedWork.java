package dev.concordat.participant.internal.jdbc;

import org.springframework.util.ClassUtils;

/**
 * Recognizes the transactions in which Hibernate allocates ids from a table. Hibernate runs them on a separate connection without
 * Spring's knowledge. As branches they would block every other allocation until the decision.
 */
final class IsolatedWork {

    private static final int NEAR = 25;
    private static final String PACKAGE = "org.hibernate.resource.transaction.";
    private static final boolean PRESENT =
            ClassUtils.isPresent(PACKAGE + "spi.IsolationDelegate", IsolatedWork.class.getClassLoader());

    private IsolatedWork() {}

    /** Checks the nearest callers; call it once per local transaction. */
    static boolean isUnderWay() {
        return PRESENT
                && StackWalker.getInstance().walk(frames -> frames.limit(NEAR)
                        .map(StackWalker.StackFrame::getClassName)
                        .anyMatch(type -> type.startsWith(PACKAGE) && type.contains("IsolationDelegate")));
    }
}
