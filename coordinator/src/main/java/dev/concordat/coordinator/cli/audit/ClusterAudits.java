package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.judgement.DatabaseReading;
import dev.concordat.coordinator.cli.audit.judgement.Finding;
import dev.concordat.coordinator.cli.audit.judgement.Rule;
import dev.concordat.coordinator.cli.audit.judgement.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Target;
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
record ClusterAudits(List<Result> results, Map<String, String> failures) {

    private static final int COULD_NOT_ASK = 1;

    /** Audits one cluster after the other. Each audit's remarks about the other audited clusters are dropped. */
    static ClusterAudits run(List<Target> targets, Function<Target, Result> audit) {
        List<Result> results = new ArrayList<>();
        Map<String, String> failures = new LinkedHashMap<>();
        for (Target target : targets) {
            try {
                if (target.id() == null) {
                    throw new ClientFailure(
                            "The nodes do not report their cluster",
                            "Start them, or write --coordinator=ID=URL[,URL…]");
                }
                results.add(audit.apply(target));
            } catch (ClientFailure failure) {
                failures.put(target.label(), String.valueOf(failure.getMessage()));
            }
        }
        return new ClusterAudits(
                results.stream().map(result -> withoutCovered(result, results)).toList(), failures);
    }

    private static Result withoutCovered(Result result, List<Result> all) {
        List<Finding> open = result.findings().stream()
                .filter(finding -> !isCovered(finding, result, all))
                .toList();
        return new Result(result.evidence(), open, result.urls(), result.invocation());
    }

    /** What belongs to no audited cluster is reported once, with the first of them. */
    private static boolean isCovered(Finding finding, Result result, List<Result> all) {
        Finding.Subject subject = finding.subject();
        boolean first =
                result.evidence().cluster().equals(all.getFirst().evidence().cluster());
        if (subject.rule() == Rule.FOREIGN_CLUSTER) {
            return !first
                    || readings(result, subject)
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
            return !first || readings(result, subject).allMatch(reading -> reading.foreignRows() <= audited);
        }
        return false;
    }

    private static Stream<DatabaseReading> readings(Result result, Finding.Subject subject) {
        return result.databases().stream().filter(reading -> reading.database().equals(subject.database()));
    }

    private Verdict verdict() {
        return results.stream()
                .map(Result::verdict)
                .max(Comparator.naturalOrder())
                .orElse(Verdict.CLEAN);
    }

    /** A violation outranks a cluster that could not be audited. */
    int exitCode() {
        return failures.isEmpty() || verdict() == Verdict.VIOLATIONS ? verdict().exitCode() : COULD_NOT_ASK;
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
                exitCode() == COULD_NOT_ASK ? "incomplete" : verdict().name().toLowerCase(Locale.ROOT));
        root.put("exitCode", exitCode());
        ArrayNode clusters = root.putArray("clusters");
        results.forEach(result -> clusters.add(JsonReport.tree(result)));
        failures.forEach((cluster, problem) ->
                clusters.addObject().put("cluster", cluster).put("error", problem));
        return root.toPrettyString();
    }
}
