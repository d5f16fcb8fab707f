package dev.concordat.verification.benchmark;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A packaged coordinator, and its name in a report. */
public record CoordinatorJar(String name, Path path) {

    /** Returns the baseline's jar, if there is a baseline, and then the current one. */
    public static List<CoordinatorJar> compared() {
        return Stream.concat(
                        Build.baseline().map(build -> new CoordinatorJar("baseline", build.coordinator())).stream(),
                        Stream.of(new CoordinatorJar("current", Build.CURRENT.coordinator())))
                .toList();
    }
}
