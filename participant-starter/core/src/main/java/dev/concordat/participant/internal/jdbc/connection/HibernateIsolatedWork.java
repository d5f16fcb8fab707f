package dev.concordat.participant.internal.jdbc.connection;

import org.springframework.util.ClassUtils;

/**
 * Recognizes the transactions in which Hibernate allocates ids from a table. Hibernate runs them on a separate connection without
 * Spring's knowledge. As branches they would block every other allocation until the decision.
 */
final class HibernateIsolatedWork {

    private static final int MAX_FRAMES = 25;
    private static final String PACKAGE = "org.hibernate.resource.transaction.";
    private static final boolean PRESENT =
            ClassUtils.isPresent(PACKAGE + "spi.IsolationDelegate", HibernateIsolatedWork.class.getClassLoader());

    private HibernateIsolatedWork() {}

    /** Checks the nearest callers; call it once per local transaction. */
    static boolean isActive() {
        return PRESENT
                && StackWalker.getInstance().walk(frames -> frames.limit(MAX_FRAMES)
                        .map(StackWalker.StackFrame::getClassName)
                        .anyMatch(type -> type.startsWith(PACKAGE) && type.contains("IsolationDelegate")));
    }
}
