package dev.concordat.coordinator.cli.client;

import java.net.URI;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds command lines for this jar as the user invoked it, so that suggested commands can be copied unchanged.
 *
 * @param jar the jar's path as passed to {@code java}
 * @param coordinators the coordinators that the user named; empty for the default
 */
public record Invocation(String jar, List<URI> coordinators) {

    private static final String USUAL = "concordat-coordinator.jar";

    public Invocation {
        coordinators = List.copyOf(coordinators);
    }

    /** Returns the invocation of this process. */
    public static Invocation here(List<URI> coordinators) {
        String path = System.getProperty("java.class.path", "");
        return new Invocation(path.endsWith(".jar") && !path.contains(":") ? path : USUAL, coordinators);
    }

    /** Returns the complete command line, quoted for a shell. */
    public String of(List<String> words) {
        Stream<String> start = Stream.of("java", "-jar", jar);
        Stream<String> end = coordinators.isEmpty()
                ? Stream.of()
                : Stream.of("--coordinator="
                        + coordinators.stream()
                                .map(url -> url.toString().replaceAll("/$", ""))
                                .collect(Collectors.joining(",")));
        return Stream.of(start, words.stream(), end)
                .flatMap(part -> part)
                .map(Invocation::quoted)
                .collect(Collectors.joining(" "));
    }

    private static String quoted(String word) {
        return word.matches("[\\p{L}\\p{N}@%+=:,./_\\[\\]…-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
