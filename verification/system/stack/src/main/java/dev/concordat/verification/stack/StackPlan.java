package dev.concordat.verification.stack;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The configuration of a stack.
 *
 * @param repository the root of the built source tree, which contains the jars
 * @param logs the directory for the processes' output
 * @param ports the listen ports
 * @param extra additional arguments by process name, which override the defaults
 * @param sites hosts by process name; the default is the local machine
 */
public record StackPlan(
        Path repository, Path logs, StackPorts ports, Map<String, List<String>> extra, Map<String, Site> sites) {

    public StackPlan {
        extra = Map.copyOf(extra);
        sites = Map.copyOf(sites);
    }

    /** Creates a plan with all processes on the local machine. */
    public StackPlan(Path repository, Path logs, StackPorts ports, Map<String, List<String>> extra) {
        this(repository, logs, ports, extra, Map.of());
    }

    /** Creates a local plan without additional arguments. */
    public StackPlan(Path repository, Path logs, StackPorts ports) {
        this(repository, logs, ports, Map.of());
    }

    Site siteOf(String process) {
        return sites.getOrDefault(process, Site.LOCAL);
    }

    List<String> extraFor(String process) {
        return extra.getOrDefault(process, List.of());
    }
}
