package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.stack.host.Shell;
import java.util.List;
import java.util.stream.Stream;

/** The JIT compilers of the measured JVMs. On two cores, the default ones need over ten minutes for each deployment. */
enum Compilers {
    DEFAULT,
    C1;

    /** Returns the compilers that {@code benchmark.compilers} selects for all cases, or else these. */
    Compilers unlessOverridden() {
        String selected = System.getProperty("benchmark.compilers", "");
        return switch (selected) {
            case "" -> this;
            case "default" -> DEFAULT;
            case "c1" -> C1;
            default ->
                throw new IllegalArgumentException("benchmark.compilers is '" + selected + "'. Choose default or c1");
        };
    }

    List<String> jvmOptions() {
        return this == DEFAULT
                ? Settings.JVM
                : Stream.concat(
                                Settings.JVM.stream(),
                                Stream.of("-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m"))
                        .toList();
    }

    /** Raises the priority of a JVM's compiler threads. That shortens the warm-up, in which they compete with the load. */
    static void prioritize(ProcessHandle jvm) {
        // A compiler thread may end meanwhile.
        Shell.run(
                "sh",
                "-c",
                "renice -n -12 -p $(ps -L -o tid=,comm= -p " + jvm.pid()
                        + " | awk '/CompilerThre/ {print $1}') || true");
    }
}
