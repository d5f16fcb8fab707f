package dev.concordat.coordinator;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.URLClassLoader;
import java.util.Arrays;

/** Calls {@link CoordinatorApplication#main}, in a {@link NestedJarClassLoader} unless the jar was extracted. */
final class Launcher {

    private Launcher() {}

    static void launch(String[] arguments) throws Throwable {
        if (Launcher.class.getClassLoader() instanceof URLClassLoader bootLoader && hasOnlyNestedJars(bootLoader)) {
            ClassLoader loader = new NestedJarClassLoader(bootLoader);
            Thread.currentThread().setContextClassLoader(loader);
            Class<?> application = loader.loadClass(CoordinatorApplication.class.getName());
            MethodHandles.publicLookup()
                    .findStatic(application, "main", MethodType.methodType(void.class, String[].class))
                    .invokeExact(arguments);
        } else {
            CoordinatorApplication.main(arguments);
        }
    }

    private static boolean hasOnlyNestedJars(URLClassLoader loader) {
        return Arrays.stream(loader.getURLs()).allMatch(url -> url.toString().startsWith("jar:nested:"));
    }
}
