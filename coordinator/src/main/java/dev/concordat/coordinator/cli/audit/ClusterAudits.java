package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.Finding;
import dev.concordat.coordinator.cli.audit.rules.Rule;
import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.ClusterTarget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The audits of several clusters that share databases.
 *
 * @param failures why the other clusters could not be audited
 */
record ClusterAudits(List<AuditResult> results, Map<String, String> failures) {

    /** Audits one cluster after the other. Each audit's remarks about the other audited clusters are dropped. */
    static ClusterAudits run(List<ClusterTarget> targets, Function<ClusterTarget, AuditResult> audit) {
        List<AuditResult> results = new ArrayList<>();
        Map<String, String> failures = new LinkedHashMap<>();
        for (ClusterTarget clusterTarget : targets) {
            try {
                if (clusterTarget.id() == null) {
                    throw new ClientFailure(
                            "The nodes do not report their cluster",
                            "Start them, or write --coordinator=ID=URL[,URL…]");
                }
                results.add(audit.apply(clusterTarget));
            } catch (ClientFailure failure) {
                failures.put(clusterTarget.label(), String.valueOf(failure.getMessage()));
            }
        }
        return new ClusterAudits(
                results.stream()
                        .map(auditResult -> withoutCovered(auditResult, results))
                        .toList(),
                failures);
    }

    private static AuditResult withoutCovered(AuditResult auditResult, List<AuditResult> all) {
        List<Finding> open = auditResult.findings().stream()
                .filter(finding -> !isCovered(finding, auditResult, all))
                .toList();
        return new AuditResult(auditResult.evidence(), open, auditResult.urls(), auditResult.invocation());
    }

    /** What belongs to no audited cluster is reported once, with the first of them. */
    private static boolean isCovered(Finding finding, AuditResult auditResult, List<AuditResult> all) {
        Finding.Subject subject = finding.subject();
        boolean first = auditResult
                .evidence()
                .cluster()
                .equals(all.getFirst().evidence().cluster());
        if (subject.rule() == Rule.FOREIGN_CLUSTER) {
            return !first
                    || readings(auditResult, subject)
                            .flatMap(reading -> reading.prepared().stream())
                            .filter(branch -> branch.name().transaction().equals(subject.transaction()))
                            .allMatch(branch -> all.stream()
                                    .anyMatch(
                                            other -> other.evidence().cluster().equals(branch.cluster())));
        }
        if (subject.rule() == Rule.FOREIGN_ROWS) {
            long audited = all.stream()
                    .skip(1)
                    .flatMap(other -> readings(other, subject))
                    .mapToLong(reading -> reading.fence().size())
                    .sum();
            return !first || readings(auditResult, subject).allMatch(reading -> reading.foreignRows() <= audited);
        }
        return false;
    }

    private static Stream<DatabaseReading> readings(AuditResult auditResult, Finding.Subject subject) {
        return auditResult.databases().stream()
                .filter(reading -> reading.database().equals(subject.database()));
    }

    private Verdict verdict() {
        return results.stream()
                .map(AuditResult::verdict)
                .max(Comparator.naturalOrder())
                .orElse(Verdict.CLEAN);
    }

    /** A violation outranks a cluster that could not be audited. */
    int exitCode() {
        return failures.isEmpty() || verdict() == Verdict.VIOLATIONS ? verdict().exitCode() : Audit.EXIT_QUERY_FAILED;
    }

    String text() {
        return Stream.concat(
                        results.stream().map(TextReport::of),
                        failures.entrySet().stream()
                                .map(failure -> "cluster " + failure.getKey() + " could not be audited: "
                                        + failure.getValue() + "\n"))
                .collect(Collectors.joining("\n"));
    }

    String json() {
        ObjectNode root = JsonMapper.shared().createObjectNode();
        root.put(
                "verdict",
                exitCode() == Audit.EXIT_QUERY_FAILED
                        ? "incomplete"
                        : verdict().name().toLowerCase(Locale.ROOT));
        root.put("exitCode", exitCode());
        ArrayNode clusters = root.putArray("clusters");
        results.forEach(auditResult -> clusters.add(JsonReport.tree(auditResult)));
        failures.forEach((cluster, problem) ->
                clusters.addObject().put("cluster", cluster).put("error", problem));
        return root.toPrettyString();
    }
}
