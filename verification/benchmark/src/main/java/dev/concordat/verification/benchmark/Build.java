package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.LauncherJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A built source tree, which supplies the coordinator and the starter that are measured.
 *
 * @param tree the root of the source tree
 */
public record Build(Path tree) {

    public static final Build CURRENT = new Build(Settings.REPOSITORY);

    private static final List<String> STARTER_MODULES = List.of("protocol", "db-migrations", "participant-starter");

    /** Returns the other version that {@code -Dbenchmark.baseline} names. */
    public static Build baseline() {
        String tree = System.getProperty("benchmark.baseline");
        if (tree == null) {
            throw new IllegalArgumentException("The variant baseline needs -Dbenchmark.baseline=<a built checkout>");
        }
        return new Build(Path.of(tree));
    }

    Path coordinator() {
        return tree.resolve("coordinator/target/concordat-coordinator.jar");
    }

    /** Returns this JVM's class path, with the starter's jars taken from this build. */
    public List<Path> classPath() throws IOException {
        List<Path> current = LauncherJar.split(System.getProperty("java.class.path"));
        if (equals(CURRENT)) {
            return current;
        }
        try (Stream<Path> files = Files.walk(tree, 4)) {
            return Stream.concat(
                            current.stream().filter(entry -> !CURRENT.isStarterPath(entry)),
                            files.filter(this::isStarterPath).filter(Build::isRuntimeJar))
                    .toList();
        }
    }

    private boolean isStarterPath(Path path) {
        return STARTER_MODULES.stream()
                .anyMatch(module -> path.toAbsolutePath()
                        .startsWith(tree.resolve(module).toAbsolutePath().normalize()));
    }

    private static boolean isRuntimeJar(Path file) {
        return file.toString()
                .matches(
                        ".*/concordat-(protocol|db-migrations|version-check|outbox|participant-[a-z]+|spring-boot-starter)-[\\d.]+(-SNAPSHOT)?\\.jar");
    }
}
