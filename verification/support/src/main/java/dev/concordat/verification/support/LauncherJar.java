package dev.concordat.verification.support;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lets a {@link JavaProcess} run a class of this JVM's class path. */
public final class LauncherJar {

    private LauncherJar() {}

    /** Writes a jar that contains only a manifest, and returns its path. */
    public static Path write(Path jar, Class<?> mainClass) throws IOException {
        return write(jar, mainClass.getName(), split(System.getProperty("java.class.path")));
    }

    /** Writes such a jar for another class path. */
    public static Path write(Path jar, String mainClass, List<Path> classPath) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.put(Attributes.Name.MAIN_CLASS, mainClass);
        main.put(
                Attributes.Name.CLASS_PATH,
                classPath.stream().map(entry -> entry.toUri().toString()).collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }

    /** Returns the entries of a class path. */
    public static List<Path> split(String classPath) {
        return Stream.of(classPath.strip().split(File.pathSeparator, -1))
                .map(Path::of)
                .toList();
    }
}
