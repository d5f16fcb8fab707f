package dev.concordat.coordinator.process;

import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.UnpackedJar;
import java.nio.file.Path;
import java.util.List;

/** This module's packaged jar, and the JVM options with which the process tests run it. */
final class BuiltJar {

    static final Path PATH = Path.of("target", "concordat-coordinator.jar").toAbsolutePath();

    private BuiltJar() {}

    /** Returns a launcher with the AOT cache and this maximum heap, such as {@code 256m}. */
    static CoordinatorLauncher launcher(String heap) {
        UnpackedJar jar = UnpackedJar.of(PATH);
        return CoordinatorLauncher.of(jar.jar(), options(heap)).withOptions(jar.options());
    }

    static List<String> options(String heap) {
        return List.of("-Xmx" + heap, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m");
    }
}
