package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.judgement.Finding;
import dev.concordat.coordinator.cli.audit.judgement.Rule;
import dev.concordat.coordinator.cli.audit.judgement.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Findings that one thing brought about, such as a participant that is down: to be read, and ended, as one.
 *
 * @param findings the one that has stood longest first
 */
record Group(List<Finding> findings) {

    private static final Comparator<Finding> OLDEST_FIRST =
            Comparator.comparing(Finding::age, Comparator.nullsLast(Comparator.<Duration>reverseOrder()));

    Group {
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
                    finding.words().cause());
        }
    }

    /** In the order of the first finding of each; those that are about no transaction stand alone. */
    static List<Group> of(Collection<Finding> findings) {
        Map<Object, List<Finding>> groups = new LinkedHashMap<>();
        findings.forEach(finding -> groups.computeIfAbsent(
                        finding.subject().transaction() == null ? finding.subject() : Key.of(finding),
                        none -> new ArrayList<>())
                .add(finding));
        return groups.values().stream().map(Group::new).toList();
    }

    Finding oldest() {
        return findings.getFirst();
    }

    List<Finding> others() {
        return findings.subList(1, findings.size());
    }
}
