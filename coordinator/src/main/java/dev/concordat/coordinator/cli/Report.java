package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.judgement.Verdict;
import dev.concordat.coordinator.cli.client.Invocation;
import java.util.List;

/** Formats the output that several commands share. */
final class Report {

    private Report() {}

    static String headline(ClusterReading cluster) {
        long up = cluster.nodes().stream().filter(NodeReading::answers).count();
        return (cluster.leader() == null ? "NO LEADER" : cluster.leader() + " leads") + ", " + up + " of "
                + Checkup.count(cluster.nodes().size(), "node") + " up";
    }

    static Verdict verdict(List<Finding> findings) {
        return Verdict.worst(findings.stream().map(Finding::severity).toList());
    }

    static String findings(List<Finding> findings, Invocation invocation) {
        StringBuilder text = new StringBuilder();
        findings.forEach(finding -> text.append("\n").append(finding.text(invocation)));
        return text.toString();
    }
}
