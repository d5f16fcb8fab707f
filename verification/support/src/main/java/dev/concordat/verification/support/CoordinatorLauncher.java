package dev.concordat.verification.support;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts {@linkplain CoordinatorNode nodes} as processes of one coordinator jar.
 *
 * @param prefix wrapper programs that exec the JVM, such as {@code env}
 * @param jar the executable jar
 * @param options JVM options
 */
public record CoordinatorLauncher(List<String> prefix, Path jar, List<String> options) {

    public CoordinatorLauncher {
        prefix = List.copyOf(prefix);
        options = List.copyOf(options);
    }

    /** Returns this build's jar, for a module directly below {@code verification} or with {@code test.repository}. */
    public static Path builtJar() {
        return Path.of(System.getProperty("test.repository", "../.."), "coordinator/target/concordat-coordinator.jar");
    }

    /** Returns a launcher with exactly these JVM options. */
    public static CoordinatorLauncher of(Path jar, List<String> options) {
        return new CoordinatorLauncher(List.of(), jar, options);
    }

    /** Returns a launcher with {@link UnpackedJar#SMALL_JVM_OPTIONS}. */
    public static CoordinatorLauncher small(Path jar) {
        return of(jar, UnpackedJar.SMALL_JVM_OPTIONS);
    }

    /** Returns such a launcher that also uses the jar's AOT cache, if it has one. */
    public static CoordinatorLauncher small(UnpackedJar jar) {
        return small(jar.jar()).withOptions(jar.options());
    }

    /** Returns this launcher with further JVM options. */
    public CoordinatorLauncher withOptions(List<String> more) {
        return new CoordinatorLauncher(
                prefix, jar, Stream.concat(options.stream(), more.stream()).toList());
    }

    public CoordinatorLauncher withPrefix(List<String> wrapper) {
        return new CoordinatorLauncher(wrapper, jar, options);
    }

    /** Returns the command line for arbitrary application arguments. */
    public JavaProcess.Command command(String name, List<String> arguments, URI url) {
        return new JavaProcess.Command(name, prefix, jar, options, arguments, url);
    }

    /** Returns the node's process without starting it. */
    public JavaProcess process(CoordinatorNode node, Path log, ProcessReaper reaper) {
        return new JavaProcess(command(node.name(), node.arguments(), node.url()), log, reaper);
    }

    /** Starts the node without waiting, because a member of a cluster is ready only once a majority runs. */
    public JavaProcess start(CoordinatorNode node, Path log, ProcessReaper reaper) {
        JavaProcess process = process(node, log, reaper);
        process.start();
        return process;
    }
}
