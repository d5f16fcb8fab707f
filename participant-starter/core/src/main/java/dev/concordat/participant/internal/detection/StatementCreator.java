package dev.concordat.participant.internal.detection;

import java.lang.reflect.InvocationHandler;
import java.util.List;
import java.util.Set;

/** Finds out whether the starter or the application creates a JDBC statement. */
final class StatementCreator {

    /** Hidden frames show the owner of a method reference, such as {@code jdbcTemplate::execute}. */
    private static final StackWalker STACK = StackWalker.getInstance(
            Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE, StackWalker.Option.SHOW_HIDDEN_FRAMES));

    private static final List<String> STARTER =
            List.of("dev.concordat.participant.internal.", "dev.concordat.outbox.internal.");

    /** Code that only forwards its caller's SQL. */
    private static final List<String> FORWARDING = List.of(
            StatementCreator.class.getName(),
            Callers.class.getName(),
            "java.lang.reflect.",
            "java.lang.invoke.",
            "jdk.internal.reflect.",
            "net.ttddyy.dsproxy.",
            "org.springframework.jdbc.core.",
            "org.springframework.jdbc.datasource.");

    private StatementCreator() {}

    static boolean isStarter(Class<?> wrapper) {
        return STACK.walk(frames -> frames.<Class<?>>map(StackWalker.StackFrame::getDeclaringClass)
                        .filter(type -> !isConnection(type, wrapper) && !isIn(FORWARDING, type))
                        .findFirst())
                .filter(caller -> isIn(STARTER, caller))
                .isPresent();
    }

    /** The nest of a connection includes its lambdas. */
    private static boolean isConnection(Class<?> type, Class<?> wrapper) {
        return JdbcCallers.CONNECTION.isAssignableFrom(type)
                || type.getNestHost() == wrapper
                || InvocationHandler.class.isAssignableFrom(type);
    }

    private static boolean isIn(List<String> packages, Class<?> type) {
        return packages.stream().anyMatch(type.getName()::startsWith);
    }
}
