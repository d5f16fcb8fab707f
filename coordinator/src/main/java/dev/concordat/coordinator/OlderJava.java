package dev.concordat.coordinator;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * Builds the error message for a {@code java} that is too old. Usually the machine has a newer JDK, which built the jar.
 */
final class OlderJava {

    static final int REQUIRED_VERSION = 25;

    private OlderJava() {}

    /** Returns the directories where operating systems and tools install JDKs. */
    static List<Path> jdkDirectories(Path home) {
        return List.of(
                Path.of("/usr/lib/jvm"),
                Path.of("/Library/Java/JavaVirtualMachines"),
                home.resolve(".sdkman/candidates/java"),
                home.resolve(".jdks"));
    }

    /** Builds a one-paragraph message, with a command that selects a suitable JDK if one is installed. */
    static String errorMessage(int currentVersion, List<Path> jdkDirectories) {
        return "Concordat needs Java " + REQUIRED_VERSION + " or newer, and this is Java " + currentVersion + ". "
                + jdkDirectories.stream()
                        .flatMap(OlderJava::suitableJdksIn)
                        .min(Comparator.comparingInt(OlderJava::featureVersion)
                                .thenComparing(Comparator.naturalOrder()))
                        .map(jdk -> "There is one on this machine. Use it in this terminal by:\n\n  export PATH=" + jdk
                                + "/bin:$PATH\n")
                        .orElse("Install one, for example from https://adoptium.net.");
    }

    private static Stream<Path> suitableJdksIn(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries
                    .flatMap(entry -> Stream.of(entry, entry.resolve("Contents/Home")))
                    .filter(java ->
                            featureVersion(java) >= REQUIRED_VERSION && Files.isExecutable(java.resolve("bin/java")))
                    .toList()
                    .stream();
        } catch (IOException absent) {
            return Stream.empty();
        }
    }

    /** Returns the feature version of the JDK in the directory, or 0 if there is none. */
    private static int featureVersion(Path java) {
        Properties release = new Properties();
        try (Reader reader = Files.newBufferedReader(java.resolve("release"))) {
            release.load(reader);
            return Optional.ofNullable(release.getProperty("JAVA_VERSION"))
                    .map(version ->
                            Runtime.Version.parse(version.replace("\"", "")).feature())
                    .orElse(0);
        } catch (IOException | IllegalArgumentException e) {
            return 0;
        }
    }
}
