package dev.concordat.participant.internal.context;

import java.lang.StackWalker.StackFrame;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the application's call site on the current stack: the innermost frame of an application class, or else of a
 * class outside the known frameworks. The search stops at the first application frame and covers at most the {@value
 * #MAX_FRAMES} innermost frames. Each class is classified once, and a search takes a few microseconds. Thread-safe.
 */
public final class CallSites {

    private static final List<String> FRAMEWORKS = List.of(
            "java.",
            "javax.",
            "jakarta.",
            "jdk.",
            "sun.",
            "com.sun.",
            "kotlin.",
            "org.springframework.",
            "org.hibernate.",
            "org.jooq.",
            "org.mybatis.",
            "org.apache.",
            "org.postgresql.",
            "com.zaxxer.",
            "com.mysql.",
            "org.mariadb.",
            "okhttp3.",
            "retrofit2.",
            "feign.",
            "io.grpc.",
            "io.netty.",
            "org.eclipse.jetty.",
            "com.google.common.",
            "io.github.resilience4j.",
            "io.opentelemetry.",
            "kotlinx.",
            "dev.concordat.outbox.internal.",
            "reactor.",
            "io.micrometer.");

    private static final int MAX_FRAMES = 256;

    private final Predicate<String> isApplication;
    private final StackWalker stack = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    private final ClassValue<Kind> kinds = new ClassValue<>() {
        @Override
        protected Kind computeValue(Class<?> type) {
            return kind(type);
        }
    };

    /** The origin of a class. */
    private enum Kind {
        /** A class of the application. */
        APPLICATION,
        /** A class of an unknown library. */
        OTHER,
        /** A class of the starter or of a known framework, or a generated class. */
        FRAMEWORK
    }

    /** Creates a finder for the given application packages and their subpackages. */
    public CallSites(List<String> applicationPackages) {
        this.isApplication =
                name -> applicationPackages.stream().anyMatch(packageName -> isInPackage(packageName, name));
    }

    private static boolean isInPackage(String packageName, String name) {
        return name.startsWith(packageName + ".");
    }

    /** Returns the call site with class and line, or the thread's name if there is no suitable frame. */
    public String find() {
        return stack.walk(this::first);
    }

    /** Returns the call site among frames that are ordered innermost first. */
    String first(Stream<StackFrame> frames) {
        Iterator<StackFrame> iterator = frames.limit(MAX_FRAMES).iterator();
        StackFrame fallback = null;
        while (iterator.hasNext()) {
            StackFrame frame = iterator.next();
            Kind kind = kinds.get(frame.getDeclaringClass());
            if (kind == Kind.APPLICATION && hasLine(frame)) {
                return format(frame);
            }
            if (kind == Kind.OTHER && fallback == null && hasLine(frame)) {
                fallback = frame;
            }
        }
        return fallback == null ? "thread " + Thread.currentThread().getName() : format(fallback);
    }

    private Kind kind(Class<?> type) {
        String name = type.getName();
        if (name.contains("$$") || isStarterClass(type)) {
            return Kind.FRAMEWORK;
        }
        if (isApplication.test(name)) {
            return Kind.APPLICATION;
        }
        return FRAMEWORKS.stream().anyMatch(name::startsWith) ? Kind.FRAMEWORK : Kind.OTHER;
    }

    /** Whether the class belongs to the starter or to a known framework. */
    public static boolean isFramework(Class<?> type) {
        return FRAMEWORKS.stream().anyMatch(type.getName()::startsWith) || isStarterClass(type);
    }

    /** Generated code has no line numbers. */
    private static boolean hasLine(StackFrame frame) {
        return frame.getFileName() != null && frame.getLineNumber() > 0;
    }

    static boolean isStarterClass(Class<?> type) {
        return type.getName().startsWith("dev.concordat.")
                && type.getProtectionDomain().getCodeSource() != null
                && CallSites.class.getProtectionDomain().getCodeSource() != null
                && CallSites.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .equals(type.getProtectionDomain().getCodeSource().getLocation());
    }

    private static String format(StackFrame frame) {
        return frame.getClassName() + "." + frame.getMethodName() + "(" + frame.getFileName() + ":"
                + frame.getLineNumber() + ")";
    }
}
