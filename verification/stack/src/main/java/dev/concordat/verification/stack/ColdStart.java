package dev.concordat.verification.stack;

import java.util.List;

/** Reduces the CPU time of short-lived processes that start without an AOT cache. Not for production. */
public final class ColdStart {

    public static final List<String> JVM_OPTIONS = List.of(
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            // Avoids a full GC each time that class metadata or the heap grows.
            "-XX:MetaspaceSize=256m",
            "-Xms256m",
            // Page faults are expensive in virtual machines. Only Linux has this option.
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseTransparentHugePages",
            // It loads classes speculatively, which pays off only if a core is idle.
            "-Dspring.backgroundpreinitializer.ignore=true");

    private ColdStart() {}
}
