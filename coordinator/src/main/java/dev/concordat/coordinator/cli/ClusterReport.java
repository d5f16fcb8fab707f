package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.Invocation;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the output that several commands share. */
final class ClusterReport {

    private ClusterReport() {}

    static String headline(ClusterReading cluster) {
        long up = cluster.nodes().stream().filter(NodeReading::responded).count();
        return (cluster.leader() == null ? "NO LEADER" : cluster.leader() + " leads") + ", " + up + " of "
                + ClusterChecks.pluralize(cluster.nodes().size(), "node") + " up, "
                + describeTolerance(cluster.failureTolerance());
    }

    private static String describeTolerance(int failures) {
        if (failures < 0) {
            return "a majority needs " + -failures + " more";
        }
        return failures == 0
                ? "survives no further failure"
                : "survives " + ClusterChecks.pluralize(failures, "more failure");
    }

    static Verdict verdict(List<ClusterFinding> findings) {
        return Verdict.worst(findings.stream().map(ClusterFinding::severity).toList());
    }

    static String findings(List<ClusterFinding> findings, Invocation invocation) {
        return findings.stream().map(finding -> "\n" + finding.text(invocation)).collect(Collectors.joining());
    }
}
