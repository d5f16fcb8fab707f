package dev.concordat.participant.internal.detection;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/**
 * The application's call that is using a connection to a message broker, as the stack shows it.
 *
 * @param client the library's class and method that the application has called
 * @param site the application's call site
 */
public record BrokerCall(String client, String site) {

    private static final List<String> LIBRARIES = List.of(
            "java.",
            "jdk.",
            "com.sun.",
            "org.springframework.",
            "org.messaginghub.",
            "com.rabbitmq.",
            "io.micrometer.",
            BrokerCall.class.getName(),
            "dev.concordat.outbox.",
            "dev.concordat.participant.internal.support.");

    /** A method reference leaves only a hidden frame of the class that declares it. */
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.SHOW_HIDDEN_FRAMES);

    /** Returns the current thread's call; empty if the application makes none, or one that cannot send. */
    public static Optional<BrokerCall> find() {
        String client = "";
        for (StackFrame frame : STACK.walk(Stream::toList)) {
            String type = frame.getClassName();
            if (type.startsWith("org.springframework.jms.") && sendsNothing(frame.getMethodName())) {
                break;
            }
            if (LIBRARIES.stream().noneMatch(type::startsWith) && !type.contains("$$SpringCGLIB")) {
                return Optional.of(new BrokerCall(client, frame.toString()));
            }
            // The name of a JDK proxy would tell the user nothing.
            client = (type.contains(".$Proxy") ? "" : ClassUtils.getShortName(type) + ".") + frame.getMethodName();
        }
        return Optional.empty();
    }

    /** A JMS connection is also opened for reading, and by a transaction manager. */
    private static boolean sendsNothing(String method) {
        return method.startsWith("receive") || method.startsWith("browse") || method.equals("doBegin");
    }
}
