package dev.concordat.verification.site;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.web.util.UriUtils;

/**
 * Packages a class path as an executable jar. Directories are packed into jars, because class data sharing supports
 * only jars.
 */
public final class ServiceJar {

    private ServiceJar() {}

    /** The entries of the class path of this JVM. */
    public static List<Path> classPath() {
        // Surefire hides the class path in a jar.
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        return Stream.of(classPath.split(File.pathSeparator)).map(Path::of).toList();
    }

    /** Writes an executable jar with that main class and class path into the directory. */
    public static Path of(Class<?> main, List<Path> classPath, Path directory) {
        List<Path> jars = new ArrayList<>();
        for (Path path : classPath) {
            if (Files.isDirectory(path)) {
                jars.add(packed(path, directory.resolve("classes-" + jars.size() + ".jar")));
            } else if (Files.exists(path)) {
                jars.add(path);
            }
        }
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, main.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                jars.stream().map(jar -> relative(directory, jar)).collect(Collectors.joining(" ")));
        Path jar = directory.resolve("service.jar");
        try {
            new JarOutputStream(Files.newOutputStream(jar), manifest).close();
            return jar;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Class data sharing silently skips the entries of a manifest that are absolute URLs. */
    private static String relative(Path directory, Path jar) {
        try {
            String path = directory.toRealPath().relativize(jar.toRealPath()).toString();
            return UriUtils.encodePath(path.replace(File.separatorChar, '/'), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path packed(Path classes, Path jar) {
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
                Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(path -> !path.equals(classes)).toList()) {
                boolean isDirectory = Files.isDirectory(file);
                String name = classes.relativize(file).toString().replace(File.separatorChar, '/');
                // Spring's entity scan needs the directory entries.
                out.putNextEntry(new JarEntry(isDirectory ? name + "/" : name));
                if (!isDirectory) {
                    Files.copy(file, out);
                }
                out.closeEntry();
            }
            return jar;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
