package dev.concordat.verification.support;

import java.nio.file.Path;
import java.util.ArrayList;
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

    /** Restores bytecode verification, for tests of a class path: the verifier loads classes that may be missing. */
    public static final String VERIFY_BYTECODE = "-XX:+BytecodeVerificationRemote";

    private ColdStart() {}

    /** Returns a modifiable command line: this JVM's {@code java}, the options for a quick start, and the arguments. */
    public static List<String> java(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:ReservedCodeCacheSize=240m",
                "-XX:+UseSerialGC"));
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of(arguments));
        return command;
    }
}
