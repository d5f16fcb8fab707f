package dev.concordat.coordinator;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * Loads the classes of the executable jar, and remembers which nested jar holds each package. Spring Boot's loader
 * opens a URL connection to one jar after the other for every class, which takes a quarter of the main thread's time at
 * startup. That loader is the parent, and still finds the resources. Thread-safe.
 */
final class NestedJarClassLoader extends URLClassLoader {

    static {
        registerAsParallelCapable();
    }

    private final List<Archive> archives = new ArrayList<>();
    private final Map<String, Archive> archiveByPackage = new ConcurrentHashMap<>();

    private record Archive(URL url, JarFile file) {}

    /** Opens the launcher's jars for the life of the process. The first one holds the application's classes. */
    NestedJarClassLoader(URLClassLoader launcher) throws IOException {
        super(new URL[0], launcher);
        for (URL url : launcher.getURLs()) {
            JarURLConnection connection = (JarURLConnection) url.openConnection();
            // Other code could close a cached jar.
            connection.setUseCaches(false);
            archives.add(new Archive(url, connection.getJarFile()));
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded == null) {
                loaded = defineFromKnownPackage(name);
            }
            if (loaded != null) {
                return loaded;
            }
            try {
                // Skips the launcher, which would define a second copy of the class.
                return getParent().getParent().loadClass(name);
            } catch (ClassNotFoundException notInTheJdk) {
                return findClass(name);
            }
        }
    }

    private @Nullable Class<?> defineFromKnownPackage(String name) throws ClassNotFoundException {
        Archive known = archiveByPackage.get(packageOf(name));
        // The application's classes come first, because some replace classes of Ratis.
        return known == null ? null : define(name, List.of(archives.getFirst(), known));
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        Class<?> defined = define(name, archives);
        if (defined == null) {
            throw new ClassNotFoundException(name);
        }
        return defined;
    }

    private @Nullable Class<?> define(String name, List<Archive> candidates) throws ClassNotFoundException {
        String path = name.replace('.', '/') + ".class";
        for (Archive archive : candidates) {
            JarEntry entry = archive.file().getJarEntry(path);
            if (entry != null) {
                try (InputStream content = archive.file().getInputStream(entry)) {
                    byte[] bytes = content.readNBytes(Math.toIntExact(entry.getSize()));
                    registerPackage(packageOf(name), archive);
                    return defineClass(
                            name, bytes, 0, bytes.length, new CodeSource(archive.url(), (CodeSigner[]) null));
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        }
        return null;
    }

    /** Defines the package with its jar's manifest, from which libraries read their version. */
    private void registerPackage(String name, Archive archive) throws IOException {
        synchronized (archiveByPackage) {
            archiveByPackage.put(name, archive);
            Manifest manifest = getDefinedPackage(name) == null ? archive.file().getManifest() : null;
            if (manifest != null) {
                definePackage(name, manifest, archive.url());
            }
        }
    }

    private static String packageOf(String className) {
        return className.substring(0, Math.max(0, className.lastIndexOf('.')));
    }
}
