package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.Finding;
import dev.concordat.coordinator.cli.audit.rules.MySqlServerReading;
import dev.concordat.coordinator.cli.audit.rules.PostgresServerReading;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Formats the audit result as JSON. Fields may be added but are never renamed; absent ones are omitted. */
final class JsonReport {

    private JsonReport() {}

    static String of(AuditResult auditResult) {
        return tree(auditResult).toPrettyString();
    }

    static ObjectNode tree(AuditResult auditResult) {
        ObjectNode root = JsonMapper.shared().createObjectNode();
        root.put("cluster", auditResult.evidence().cluster());
        root.put("at", auditResult.evidence().at().toString());
        Instant purgedBefore = auditResult.evidence().purge().before();
        if (purgedBefore != null) {
            root.put("purgedBefore", purgedBefore.toString());
        }
        root.put("verdict", auditResult.verdict().name().toLowerCase(Locale.ROOT));
        root.put("exitCode", auditResult.verdict().exitCode());
        var databases = root.putArray("databases");
        auditResult
                .databases()
                .forEach(reading -> describe(
                        databases.addObject(), reading, auditResult.urls().getOrDefault(reading.database(), "")));
        ObjectNode transactions = root.putObject("transactions");
        transactions.put("total", auditResult.evidence().statuses().size());
        auditResult.statuses().forEach(transactions::put);
        var findings = root.putArray("findings");
        auditResult.findings().forEach(finding -> describe(findings.addObject(), finding));
        return root;
    }

    private static void describe(ObjectNode node, DatabaseReading reading, String url) {
        node.put("database", reading.database());
        node.put("url", url);
        node.put("prepared", reading.prepared().size());
        reading.oldestAge().ifPresent(age -> node.put("oldestPreparedSeconds", seconds(age)));
        switch (reading.server()) {
            case PostgresServerReading server -> {
                node.put("slots", server.slots());
                node.put("slotsUsed", server.used());
                node.put("oldestXidAge", server.oldestXidAge());
                node.put("fsync", server.fsync());
                node.put("fullPageWrites", server.fullPageWrites());
                node.put("synchronousCommit", server.synchronousCommit());
            }
            case MySqlServerReading server -> node.put("fsync", server.flushesLog());
        }
        node.put("fenceRows", reading.fence().size());
        node.put("cutShort", reading.truncated());
        node.put("preparedCutShort", reading.preparedTruncated());
    }

    private static void describe(ObjectNode node, Finding finding) {
        Finding.Subject subject = finding.subject();
        node.put("severity", finding.severity().wireName());
        node.put("rule", subject.rule().wireName());
        if (subject.transaction() != null) {
            node.put("transaction", subject.transaction().value());
        }
        node.put("branch", subject.branch());
        node.put("participant", subject.participant());
        node.put("database", subject.database());
        node.removeNulls();
        if (finding.age() != null) {
            node.put("ageSeconds", seconds(finding.age()));
        }
        node.put("text", finding.text());
        if (!finding.next().isEmpty()) {
            node.put("next", finding.next());
        }
        if (!finding.description().command().isEmpty()) {
            finding.description().command().forEach(node.putArray("command")::add);
        }
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }
}
