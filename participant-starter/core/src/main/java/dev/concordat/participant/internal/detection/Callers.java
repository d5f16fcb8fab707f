package dev.concordat.participant.internal.detection;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.springframework.util.ClassUtils;

/** Recognizes code among the current thread's callers that has no other way to identify itself. Thread-safe. */
public final class Callers {

    /** Leaves out the methods, whose resolution is a large part of a walk's cost. */
    private static final StackWalker STACK = StackWalker.getInstance(
            Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE, StackWalker.Option.DROP_METHOD_INFO));

    private static final int HIBERNATE_FRAMES = 29;
    private static final String HIBERNATE = "org.hibernate.resource.transaction.";
    private static final boolean HAS_HIBERNATE =
            ClassUtils.isPresent(HIBERNATE + "spi.IsolationDelegate", Callers.class.getClassLoader());

    private static final String TEMPLATE =
            "dev.concordat.participant.internal.transaction.initiator.CoordinatedTransactionTemplate";

    private static final List<String> RETRY_LIBRARIES = List.of(
            "org.springframework.core.retry.",
            "org.springframework.retry.support.RetryTemplate",
            "io.github.resilience4j.retry.",
            "dev.failsafe.internal.RetryPolicyExecutor");

    private Callers() {}

    /**
     * Whether Hibernate is allocating ids from a table, which it does on a separate connection without Spring's knowledge.
     * This checks the nearest callers; call it once per local transaction.
     */
    public static boolean isHibernateIsolatedWork() {
        return HAS_HIBERNATE
                && STACK.walk(frames -> frames.limit(HIBERNATE_FRAMES)
                        .map(StackFrame::getClassName)
                        .anyMatch(type -> type.startsWith(HIBERNATE) && type.contains("IsolationDelegate")));
    }

    /** Whether a retry library is calling, inside the innermost global transaction. */
    public static boolean isRetryLibrary() {
        return STACK.walk(frames -> frames.map(StackFrame::getClassName)
                .takeWhile(type -> !type.equals(TEMPLATE))
                .anyMatch(type -> RETRY_LIBRARIES.stream().anyMatch(type::startsWith)));
    }

    /** Whether a step of Spring Batch is using its job repository. */
    public static boolean isRepositoryOfBatchStep() {
        return isAny(type -> type.getName().startsWith("org.springframework.batch.core.repository."))
                && isAny(type -> type.getName().startsWith("org.springframework.batch.core.step."));
    }

    /** Whether a Kafka record is sent by a template that waits for the reply. */
    public static boolean isKafkaRequestReply() {
        return isAny(type -> type.getName().equals("org.springframework.kafka.requestreply.ReplyingKafkaTemplate"));
    }

    /** Whether Spring Cloud Stream's {@code StreamBridge} is calling. */
    public static boolean isStreamBridge() {
        return isAny(type -> type.getName().equals("org.springframework.cloud.stream.function.StreamBridge"));
    }

    /** Whether a class in the package of the starter's {@code connection} is calling, or the class {@code decorator}. */
    public static boolean isEnlistingWrapper(Class<?> connection, Class<?> decorator) {
        return isAny(type -> type == decorator || type.getPackage().equals(connection.getPackage()));
    }

    /** Whether the starter's own code is creating a statement through a connection of the class {@code wrapper}. */
    public static boolean isStarterStatement(Class<?> wrapper) {
        return StatementCreator.isStarter(wrapper);
    }

    private static boolean isAny(Predicate<Class<?>> caller) {
        return STACK.walk(frames -> frames.anyMatch(frame -> caller.test(frame.getDeclaringClass())));
    }
}
