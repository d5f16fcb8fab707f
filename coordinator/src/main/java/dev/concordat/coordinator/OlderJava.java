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
 * Builds the error message for a {@code java} that is too old. Usually the machine has a newer JDK, which Maven found.
 */
final class OlderJava {

    static final int NEEDED = 25;

    private OlderJava() {}

    /** Returns the directories where operating systems and tools install JDKs. */
    static List<Path> places(Path home) {
        return List.of(
                Path.of("/usr/lib/jvm"),
                Path.of("/Library/Java/JavaVirtualMachines"),
                home.resolve(".sdkman/candidates/java"),
                home.resolve(".jdks"));
    }

    /** Builds a one-paragraph message, with a command that selects a suitable JDK if one is installed. */
    static String complaint(int here, List<Path> places) {
        return "Concordat needs Java " + NEEDED + " or newer, and this is Java " + here + ". "
                + places.stream()
                        .flatMap(OlderJava::javasIn)
                        .min(Comparator.comparingInt(OlderJava::feature).thenComparing(Comparator.naturalOrder()))
                        .map(found -> "There is one on this machine. Use it in this terminal by:\n\n  export PATH="
                                + found + "/bin:$PATH\n")
                        .orElse("Install one, for example from https://adoptium.net.");
    }

    private static Stream<Path> javasIn(Path place) {
        try (Stream<Path> entries = Files.list(place)) {
            return entries
                    .flatMap(entry -> Stream.of(entry, entry.resolve("Contents/Home")))
                    .filter(java -> feature(java) >= NEEDED && Files.isExecutable(java.resolve("bin/java")))
                    .toList()
                    .stream();
        } catch (IOException absent) {
            return Stream.empty();
        }
    }

    /** Returns the feature version of the JDK in the directory, or 0 if there is none. */
    private static int feature(Path java) {
        Properties release = new Properties();
        try (Reader reader = Files.newBufferedReader(java.resolve("release"))) {
            release.load(reader);
            return Optional.ofNullable(release.getProperty("JAVA_VERSION"))
                    .map(version ->
                            Runtime.Version.parse(version.replace("\"", "")).feature())
                    .orElse(0);
        } catch (IOException | IllegalArgumentException none) {
            return 0;
        }
    }
}
