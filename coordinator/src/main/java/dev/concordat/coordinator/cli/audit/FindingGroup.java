package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.Finding;
import dev.concordat.coordinator.cli.audit.rules.Rule;
import dev.concordat.coordinator.cli.audit.rules.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Findings with a common cause, such as a participant that is down, which are reported and fixed together.
 *
 * @param findings oldest first
 */
record FindingGroup(List<Finding> findings) {

    private static final Comparator<Finding> OLDEST_FIRST =
            Comparator.comparing(Finding::age, Comparator.nullsLast(Comparator.<Duration>reverseOrder()));

    FindingGroup {
        findings = findings.stream().sorted(OLDEST_FIRST).toList();
    }

    private record Key(
            Severity severity,
            Rule rule,
            @Nullable String participant,
            @Nullable String database,
            String cause) {

        static Key of(Finding finding) {
            Finding.Subject subject = finding.subject();
            return new Key(
                    finding.severity(),
                    subject.rule(),
                    subject.participant(),
                    subject.database(),
                    finding.description().cause());
        }
    }

    /**
     * Groups findings, in the order of each group's first one. Findings that concern no transaction are not grouped.
     */
    static List<FindingGroup> of(Collection<Finding> findings) {
        Map<Object, List<Finding>> groups = new LinkedHashMap<>();
        findings.forEach(finding -> groups.computeIfAbsent(
                        finding.subject().transaction() == null ? finding.subject() : Key.of(finding),
                        key -> new ArrayList<>())
                .add(finding));
        return groups.values().stream().map(FindingGroup::new).toList();
    }

    Finding oldest() {
        return findings.getFirst();
    }

    List<Finding> others() {
        return findings.subList(1, findings.size());
    }
}
