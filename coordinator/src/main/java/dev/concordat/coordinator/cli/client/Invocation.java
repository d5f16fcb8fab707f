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

    private static final String DEFAULT_JAR = "concordat-coordinator.jar";

    public Invocation {
        coordinators = List.copyOf(coordinators);
    }

    /** Returns the invocation of this process. */
    public static Invocation current(List<URI> coordinators) {
        String path = System.getProperty("java.class.path", "");
        return new Invocation(path.endsWith(".jar") && !path.contains(":") ? path : DEFAULT_JAR, coordinators);
    }

    /** Returns the complete command line, quoted for a shell. */
    public String commandLine(List<String> arguments) {
        Stream<String> start = Stream.of("java", "-jar", jar);
        Stream<String> end = coordinators.isEmpty()
                ? Stream.of()
                : Stream.of("--coordinator="
                        + coordinators.stream()
                                .map(url -> url.toString().replaceAll("/$", ""))
                                .collect(Collectors.joining(",")));
        return Stream.of(start, arguments.stream(), end)
                .flatMap(part -> part)
                .map(Invocation::quoted)
                .collect(Collectors.joining(" "));
    }

    private static String quoted(String argument) {
        return argument.matches("[\\p{L}\\p{N}@%+=:,./_\\[\\]…-]+")
                ? argument
                : "'" + argument.replace("'", "'\\''") + "'";
    }
}
