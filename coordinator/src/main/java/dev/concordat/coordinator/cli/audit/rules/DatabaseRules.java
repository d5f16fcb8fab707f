package dev.concordat.coordinator.cli.audit.rules;

import java.util.List;

/** Reports the reasons why a database could not be audited completely. */
final class DatabaseRules {

    private static final int MAX_SHOWN = 20;

    private DatabaseRules() {}

    static void evaluate(DatabaseReading reading, DatabaseFindings findings) {
        if (!reading.hasFence()) {
            findings.warn(
                    Rule.NO_FENCE,
                    "There is no table concordat_fence here, so the outcomes of branches cannot be verified.",
                    "If this is a participant's database, name its schema: --database='jdbc:postgresql:…?currentSchema=…'.");
        }
        if (reading.tccTable() == DatabaseReading.TableAccess.UNREADABLE) {
            findings.warn(
                    Rule.CUT_SHORT,
                    "This role may not read concordat_tcc, so open TCC branches and missing branches are not reported.",
                    "GRANT SELECT ON concordat_tcc to the role of the audit.");
        }
        if (reading.outboxTable() == DatabaseReading.TableAccess.UNREADABLE) {
            // A note, because the table holds payloads that an auditor may be denied on purpose.
            findings.add(
                    Severity.NOTE,
                    Rule.CUT_SHORT,
                    "This role may not read concordat_outbox, so held messages are not reported.",
                    "GRANT SELECT ON concordat_outbox to the role of the audit.");
        }
        if (!reading.unreadable().isEmpty()) {
            findings.warn(
                    Rule.UNREADABLE_NAME,
                    "Prepared transactions with names that no participant generates: "
                            + abbreviate(reading.unreadable()) + ".",
                    "Find out who prepared them; no participant will ever commit or roll them back.");
        }
        if (reading.foreignRows() > 0) {
            findings.add(
                    Severity.NOTE,
                    Rule.FOREIGN_ROWS,
                    reading.foreignRows() + " fence rows belong to other clusters and were left out.",
                    "To audit those, name their cluster by --cluster and its coordinators.");
        }
        if (reading.truncated()) {
            findings.warn(
                    Rule.CUT_SHORT,
                    "There are more fence rows than one audit reads; the newest "
                            + reading.fence().size() + " were read, and missing rows are not reported.",
                    "Audit more often, with a shorter --since.");
        }
        if (reading.preparedTruncated()) {
            findings.warn(
                    Rule.CUT_SHORT,
                    "There are more prepared transactions than one audit reads; the oldest "
                            + (reading.prepared().size() + reading.unreadable().size())
                            + " were read, and missing branches are not reported.",
                    "Let the oldest complete, and audit again.");
        }
    }

    private static String abbreviate(List<String> names) {
        String shown = String.join(", ", names.subList(0, Math.min(MAX_SHOWN, names.size())));
        return names.size() <= MAX_SHOWN ? shown : shown + " and " + (names.size() - MAX_SHOWN) + " more";
    }
}
