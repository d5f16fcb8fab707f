package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs subjects in this JVM with the starter of another build. It loads its own copy of every class, except for the
 * JDBC driver and the types that a subject exchanges with the benchmark.
 */
final class BuildLoader extends URLClassLoader {

    private static final List<String> SHARED = List.of(
            "org.postgresql.",
            Database.class.getName(),
            Subject.class.getName(),
            Services.class.getName(),
            Coordinators.class.getName());

    static {
        registerAsParallelCapable();
    }

    BuildLoader(Build build) throws IOException {
        super(new URL[0], getPlatformClassLoader());
        for (Path entry : build.classPath()) {
            addURL(entry.toUri().toURL());
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return SHARED.stream().anyMatch(name::startsWith) ? Class.forName(name) : super.findClass(name);
    }

    /** Calls a static factory method on this loader's copy of the class. */
    Subject start(Class<? extends Subject> type, String factory, Object... arguments) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(this);
        try {
            Method method = loadClass(type.getName())
                    .getDeclaredMethod(
                            factory, Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new));
            method.setAccessible(true);
            return (Subject) method.invoke(null, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("could not start " + type.getSimpleName() + " of the baseline", e);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }
}
