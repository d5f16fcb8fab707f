package dev.concordat.coordinator.cli.client;

import java.net.URI;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How the commands of this jar are typed here, so that what is proposed can be copied as it stands.
 *
 * @param jar as it was named to java
 * @param coordinators that were named; none if the default was meant
 */
public record Invocation(String jar, List<URI> coordinators) {

    private static final String USUAL = "concordat-coordinator.jar";

    public Invocation {
        coordinators = List.copyOf(coordinators);
    }

    /** Of this process. */
    public static Invocation here(List<URI> coordinators) {
        String path = System.getProperty("java.class.path", "");
        return new Invocation(path.endsWith(".jar") && !path.contains(":") ? path : USUAL, coordinators);
    }

    /** The whole line, for a shell. */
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
