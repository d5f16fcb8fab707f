package dev.concordat.participant.internal.detection;

import dev.concordat.participant.internal.support.ClassValues;
import java.lang.StackWalker.StackFrame;
import java.security.CodeSource;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the application's call site on the current stack: the innermost frame of an application class, or else of a
 * class outside the known frameworks. {@link #find} stops at the first application frame and covers at most the {@value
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
    private static final String THREAD = "thread ";

    private final List<String> applicationPackages;
    private final StackWalker stack = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    private final ClassValue<Kind> kinds = ClassValues.of(this::kind);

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
        this.applicationPackages = applicationPackages;
    }

    /** Returns the call site with class and line, or the thread's name if there is no suitable frame. */
    public String find() {
        return stack.walk(this::first);
    }

    /** Like {@link #find}, but returns {@code name}, if there is one, in place of the thread's name. */
    public String findOr(@Nullable String name) {
        return name == null ? find() : stack.walk(frames -> firstOr(frames, name));
    }

    /** Returns the call site among frames that are ordered innermost first. */
    String first(Stream<StackFrame> frames) {
        return firstOr(frames, THREAD + Thread.currentThread().getName());
    }

    private String firstOr(Stream<StackFrame> frames, String name) {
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
        return fallback == null ? name : format(fallback);
    }

    private Kind kind(Class<?> type) {
        String name = type.getName();
        if (name.contains("$$") || isStarterClass(type)) {
            return Kind.FRAMEWORK;
        }
        if (applicationPackages.stream().anyMatch(packageName -> name.startsWith(packageName + "."))) {
            return Kind.APPLICATION;
        }
        return FRAMEWORKS.stream().anyMatch(name::startsWith) ? Kind.FRAMEWORK : Kind.OTHER;
    }

    /** Whether a result of {@link #findOr} names only a thread or a known framework, and no code of the application. */
    public boolean isInFramework(String site) {
        return applicationPackages.stream().noneMatch(packageName -> site.startsWith(packageName + "."))
                && (site.startsWith(THREAD) || FRAMEWORKS.stream().anyMatch(site::startsWith));
    }

    /** Whether the class belongs to the starter or to a known framework. */
    static boolean isFramework(Class<?> type) {
        return FRAMEWORKS.stream().anyMatch(type.getName()::startsWith) || isStarterClass(type);
    }

    /** Generated code has no line numbers. */
    private static boolean hasLine(StackFrame frame) {
        return frame.getFileName() != null && frame.getLineNumber() > 0;
    }

    /** The starter's tests share its packages, and stand for applications. */
    static boolean isStarterClass(Class<?> type) {
        if (!type.getName().startsWith("dev.concordat.participant.")) {
            return false;
        }
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source == null || !String.valueOf(source.getLocation()).endsWith("/test-classes/");
    }

    private static String format(StackFrame frame) {
        return frame.getClassName() + "." + frame.getMethodName() + "(" + frame.getFileName() + ":"
                + frame.getLineNumber() + ")";
    }
}
