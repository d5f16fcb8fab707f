package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.CoordinatorApplication;
import org.jspecify.annotations.Nullable;

/** Provides the human-readable version of this build, from the jar's manifest. */
final class Build {

    private static final String UNKNOWN = "unknown";

    private Build() {}

    static String version() {
        @Nullable String version = CoordinatorApplication.class.getPackage().getImplementationVersion();
        return version == null ? UNKNOWN : version;
    }
}
