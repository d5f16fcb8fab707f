package dev.concordat.coordinator.cli;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that every command has. */
final class CommonOptions {

    static final String DEFAULT_COORDINATOR = "http://127.0.0.1:8700";

    @Option(
            names = "--coordinator",
            paramLabel = "URL[,URL…]",
            description = "nodes of the cluster, tried in order (" + DEFAULT_COORDINATOR
                    + "); status, list, show and snapshot also take several clusters, each optionally as ID=URL[,URL…]")
    List<String> coordinators = new ArrayList<>();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "file with the token in its first line, if the environment has none")
    @Nullable
    String tokenFile;

    @Option(names = "--json", description = "print JSON instead of text")
    boolean json;

    @Option(
            names = {"--help", "-h"},
            usageHelp = true,
            description = "show this help")
    boolean help;
}
